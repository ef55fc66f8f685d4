using System.Text;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ai.Context;

/// <summary>Ranks an owner's few notes by the words that they share with a query. A rare word weighs more than a common one.</summary>
internal static class NoteSearch
{
    private const int MaxQueryWords = 64;

    /// <summary>The notes that have a word of the query, best first. Notes of equal rank keep their order.</summary>
    public static List<V1.Note> Rank(IReadOnlyList<V1.Note> notes, string query)
    {
        var wanted = Words(query).Distinct().Take(MaxQueryWords).ToHashSet();
        var found = notes.Select(note => (Note: note, Words: Words(note.Text).Where(wanted.Contains).ToHashSet())).ToList();
        var counts = found.SelectMany(one => one.Words).CountBy(word => word).ToDictionary();
        return [.. found.Where(one => one.Words.Count > 0)
            .OrderByDescending(one => one.Words.Sum(word => Math.Log(1 + ((double)notes.Count / counts[word])))).Select(one => one.Note)];
    }

    /// <summary>In the scripts of East Asia, which have no spaces, each character is a word.</summary>
    private static string[] Words(string text) => string.Concat(text.EnumerateRunes().Select(rune =>
            !Rune.IsLetterOrDigit(rune) ? " " : rune.Value >= 0x2E80 ? $" {rune} " : $"{Rune.ToLowerInvariant(rune)}"))
        .Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
