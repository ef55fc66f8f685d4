using System.Text;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Context;

/// <summary>Ranks an owner's few notes by their meaning, and by the words that they share with a query.</summary>
internal static class NoteSearch
{
    private const int MaxQueryWords = 64;

    /// <summary>Unrelated sentences stay below this cosine.</summary>
    private const double MinSimilarity = 0.3;

    /// <summary>What all of a query's words add to a cosine. Words find the names and numbers that a model blurs.</summary>
    private const double WordWeight = 0.5;

    /// <summary>
    /// The notes that are similar or have a word of the query, best first. Notes of equal rank keep their order.
    /// </summary>
    /// <param name="similarity">A note's cosine with the query, or 0 if that is unknown.</param>
    public static List<V1.Note> Rank(IReadOnlyList<V1.Note> notes, string query, Func<V1.Note, double> similarity)
    {
        var wanted = Words(query).Distinct().Take(MaxQueryWords).ToHashSet();
        var found = notes.Select(note => (Note: note, Words: Words(note.Text).Where(wanted.Contains).ToHashSet())).ToList();
        var counts = found.SelectMany(one => one.Words).CountBy(word => word).ToDictionary();
        var total = Math.Max(wanted.Sum(Weigh), double.Epsilon);
        return
        [
            .. from one in found
               let cosine = similarity(one.Note)
               where one.Words.Count > 0 || cosine >= MinSimilarity
               orderby cosine + (WordWeight * one.Words.Sum(Weigh) / total) descending
               select one.Note,
        ];

        // A rare word weighs more than a common one.
        double Weigh(string word) => Math.Log(1 + ((double)notes.Count / counts.GetValueOrDefault(word, 1)));
    }

    /// <summary>In the scripts of East Asia, which have no spaces, each character is a word.</summary>
    private static string[] Words(string text) => string.Concat(text.EnumerateRunes().Select(rune =>
            !Rune.IsLetterOrDigit(rune) ? " " : rune.Value >= 0x2E80 ? $" {rune} " : $"{Rune.ToLowerInvariant(rune)}"))
        .Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
