using System.Collections.Frozen;
using System.Text.RegularExpressions;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>
/// Tells whether a model knows a text's language. It gives any text a vector, but that of a foreign one is noise.
/// </summary>
internal static partial class LanguageCheck
{
    /// <summary>A language that a model knows takes about one token for each word, and a foreign one two or three.</summary>
    private const double MaxTokensPerWord = 1.5;

    private const double MaxTokensPerWordInMix = 1.15;

    private static readonly FrozenSet<string> English = Split(
        "the and you your that this with for have has not are is it my his her she they them what who why how please "
        + "of to be but just like can will would if from out our we were all at about get there their im");

    /// <summary>Frequent words of the large languages in Latin script, which an English text hardly has.</summary>
    private static readonly FrozenSet<string> Foreign = Split(
        "der das und ist nicht ein eine ich du sie wir mit auf von zu den dem für auch sind "
        + "le la les un une des est et que qui pas je vous nous dans pour sur avec ce il elle au de "
        + "el los las una es y en por para con del se su muy como está pero "
        + "che di è non per sono gli della um uma não os da em você é "
        + "het een niet ik op voor zijn dat nie się na jest że och att är det jag og er ikke "
        + "bir ve bu yang ini itu tidak ang ng ei ja");

    [GeneratedRegex(@"https?://\S+|did:\S+", RegexOptions.None, 10_000)]
    private static partial Regex Address { get; }

    [GeneratedRegex(@"[\p{L}\p{M}]+", RegexOptions.None, 10_000)]
    private static partial Regex Word { get; }

    /// <summary>A model with a small vocabulary is taken to know only English.</summary>
    public static bool IsKnown(string text, TextTokenizer tokenizer)
    {
        var words = Word.Matches(Address.Replace(text, " ").ToLowerInvariant()).Select(word => word.Value).ToList();
        if (words.Count == 0) return Address.IsMatch(text);
        var tokens = tokenizer.Encode(string.Join(' ', words));
        if (tokenizer.IsMultilingual) return 2 * tokens.Count(token => token == tokenizer.Unknown) < words.Count;

        if (2 * words.Sum(word => word.Count(char.IsAscii)) <= words.Sum(word => word.Length)) return false;
        var english = words.Distinct().Count(English.Contains);
        var foreign = words.Distinct().Count(Foreign.Contains);

        // A few foreign words must not switch the classifiers off.
        if (english > 0 && tokens.Length <= MaxTokensPerWordInMix * words.Count) return true;
        return english == foreign ? tokens.Length <= MaxTokensPerWord * words.Count : english > foreign;
    }

    private static FrozenSet<string> Split(string words) => words.Split(' ').ToFrozenSet();
}
