using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Content;

/// <summary>What a linked page said of itself when a post was written. The author signs it, so it is the author's claim.</summary>
/// <param name="Url">An http or https URL. Show its host with the card.</param>
public sealed record LinkCard(string Url, string Title, string Description)
{
    /// <summary>The limits, in bytes of UTF-8.</summary>
    public const int MaxUrlBytes = 2_048, MaxTitleBytes = 400, MaxDescriptionBytes = 1_200;

    private const string Punctuation = ".,:;!?'’*…";
    private const string Delimiters = "<>\"“”«»。、，！？（）「」";

    /// <summary>Finds the first http or https link of a text, without the punctuation around it. Null if it has none.</summary>
    public static string? FindLink(string text)
    {
        foreach (var word in text.Split([.. Delimiters]).SelectMany(part => part.Split((char[]?)null)))
        {
            var start = word.IndexOf("http", StringComparison.Ordinal);
            if (start < 0) continue;
            var link = word[start..].TrimEnd([.. Punctuation]);
            while (EndsWithStray(link, '(', ')') || EndsWithStray(link, '[', ']')) link = link[..^1].TrimEnd([.. Punctuation]);
            if (IsUrl(link) && Uri.TryCreate(link, UriKind.Absolute, out _)) return link;
        }

        return null;
    }

    /// <summary>Whether a card may have a text as its URL.</summary>
    public static bool IsUrl(string text) =>
        (text.StartsWith("https://", StringComparison.Ordinal) || text.StartsWith("http://", StringComparison.Ordinal))
        && IsLine(text, MaxUrlBytes);

    /// <summary>Reads the protobuf form, and checks nothing.</summary>
    public static LinkCard FromMessage(V1.PostCard message) => new(message.Url, message.Title, message.Description);

    /// <summary>The protobuf form.</summary>
    public V1.PostCard ToMessage() => new() { Url = Url, Title = Title, Description = Description };

    internal void Check()
    {
        if (!IsUrl(Url)) throw new MalformedException($"a card's link is an http or https URL of at most {MaxUrlBytes} bytes");
        if (!IsLine(Title, MaxTitleBytes) || !IsLine(Description, MaxDescriptionBytes))
        {
            throw new MalformedException(
                $"a card's title and description are lines of at most {MaxTitleBytes} and {MaxDescriptionBytes} bytes");
        }
    }

    private static bool EndsWithStray(string link, char opening, char closing) =>
        link.EndsWith(closing) && link.AsSpan().Count(closing) > link.AsSpan().Count(opening);

    private static bool IsLine(string text, int maxBytes) =>
        System.Text.Encoding.UTF8.GetByteCount(text) <= maxBytes && !text.Any(char.IsControl);
}
