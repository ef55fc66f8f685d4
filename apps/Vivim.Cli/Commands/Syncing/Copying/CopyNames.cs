using System.Text.RegularExpressions;
using ICU4N.Text;
using Vivim.Protocol.Content;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>
/// Names the files of a copy after what strangers may have written. A name has only lower-case ASCII letters, digits,
/// hyphens and underscores, so it is the same on every file system and in every link. Its extension is never that of a
/// program or a page.
/// </summary>
internal sealed partial class CopyNames
{
    private const int MaxWordsLength = 40;

    /// <summary>The last number of each name that is taken.</summary>
    private readonly Dictionary<string, int> taken = [];

    /// <summary>Returns a new path for a file, after its name or else its alt text.</summary>
    /// <param name="start">
    /// A folder and a first word, such as <c>media/2027-01-05</c>. So no name is one that Windows reserves.
    /// </param>
    public string NameFile(string start, CopiedFile file)
    {
        var document = DocumentExtension().Match(file.Name);
        var extension = document.Success
            ? document.Value.ToLowerInvariant()
            : MediaType.FindExtension(file.MediaType);

        // A file of an unknown type keeps its former extension as a word.
        var name = extension is null ? file.Name : AnyExtension().Replace(file.Name, "");
        return Take(start, name.Length > 0 ? name : file.Alt, extension ?? ".bin");
    }

    /// <summary>Returns a new path for a conversation's page.</summary>
    public string NamePage(string title) => Take("messages/chat", title, ".html");

    /// <summary>Matches the documents whose bytes look like any zip file or text.</summary>
    [GeneratedRegex(
        @"\.(?:csv|docx|epub|ics|json|md|odp|ods|odt|pptx|vcf|xlsx)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite)]
    private static partial Regex DocumentExtension();

    [GeneratedRegex(@"\.[A-Za-z0-9]{1,4}\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex AnyExtension();

    [GeneratedRegex(@"[\u0300-\u036f]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Accent();

    [GeneratedRegex("[A-Za-z0-9]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Word();

    private string Take(string start, string text, string extension)
    {
        var plain = Accent().Replace(Normalizer2.NFKDInstance.Normalize(text), "");
        var words = string.Concat(Word().Matches(plain).Select(word => $"-{word.Value.ToLowerInvariant()}"));
        var stem = start + words[..Math.Min(words.Length, MaxWordsLength)].TrimEnd('-');
        var number = taken.GetValueOrDefault(stem + extension) + 1;
        taken[stem + extension] = number;

        // No word has an underscore, so a numbered name is never another's.
        return number == 1 ? stem + extension : $"{stem}_{number}{extension}";
    }
}
