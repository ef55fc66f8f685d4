using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.SocialTools;

/// <summary>Posts and people as models read them. Empty fields are left out, because each costs tokens.</summary>
public static partial class SocialJson
{
    /// <summary>Escaped letters would cost several tokens each.</summary>
    internal static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>Matches an escaped backslash, or one escaped character.</summary>
    [GeneratedRegex(@"\\\\|\\uD[89AB]..\\u....|\\u....", RegexOptions.None, 10_000)]
    private static partial Regex Escape { get; }

    /// <summary>Serializes a value in camel case, without its null members.</summary>
    public static JsonElement Serialize(object value) => JsonElement.Parse(Write(value));

    /// <summary>Serializes a value to text. It undoes the escapes that any encoder gives to emoji.</summary>
    internal static string Write(object value) => Escape.Replace(JsonSerializer.Serialize(value, Options), Unescape);

    internal static string? OrNull(this string text) => text.Length > 0 ? text : null;

    internal static bool? OrNull(this bool flag) => flag ? true : null;

    internal static object Describe(ListPostsResponse page) =>
        new { Posts = page.Posts.Select(Describe), Next = page.NextPageToken.OrNull() };

    /// <summary>A repost comes as its original, with who has passed it on. So a model replies to the right post.</summary>
    internal static object Describe(FeedPost post) =>
        post.Original is { } original ? Describe(original, post) : Describe(post, repost: null);

    internal static object Describe(PersonProfile person) =>
        new { person.Did, Name = person.Name.OrNull(), IsAgent = person.IsAgent.OrNull() };

    private static object Describe(FeedPost post, FeedPost? repost) => new
    {
        post.Id,
        post.Author,
        AuthorName = post.AuthorName.OrNull(),
        IsAgent = post.AuthorIsAgent.OrNull(),
        Repost = repost is null ? null : new { repost.Id, repost.Author, AuthorName = repost.AuthorName.OrNull() },
        Through = post.Through.OrNull(),
        Time = FormatTime(post.TimeMs),
        Warning = post.ContentWarning.OrNull(),
        Text = post.Text.OrNull(),
        Card = post.Card is { } card ? new { card.Url, card.Title } : null,
        ReplyTo = post.ReplyTo.OrNull(),
        Quote = post.Quote.OrNull(),
        Attachments = post.Attachments.Count > 0
            ? post.Attachments.Select(file => new { file.Cid, file.MediaType, file.Alt })
            : null,
        Replies = post.Replies > 0 ? post.Replies : (uint?)null,
        Reactions = post.Reactions.Count > 0
            ? post.Reactions.Select(reaction => new { reaction.Emoji, reaction.Count })
            : null,
        Warnings = post.Warnings.Count > 0 ? post.Warnings : null,
        Deleted = post.IsDeleted.OrNull(),
        Missing = post.Missing.OrNull(),
    };

    /// <summary>Finds what people have written within a tool's result.</summary>
    internal static IEnumerable<string> FindTexts(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().SelectMany(FindTexts),
        JsonValueKind.Object => json.EnumerateObject().SelectMany(
            member => member.Name
                is "text" or "alt" or "about" or "warning" or "title" ? [$"{member.Value}"] : FindTexts(member.Value)),
        _ => [],
    };

    internal static string FormatTime(long unixMs) => $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMs).UtcDateTime:s}Z";

    /// <summary>What is invisible, or ends a line, stays escaped.</summary>
    private static string Unescape(Match escape)
    {
        var rune = Rune.GetRuneAt(Regex.Unescape(escape.Value), 0);
        var staysEscaped = rune.IsAscii || Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control
            or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
        return staysEscaped ? escape.Value : rune.ToString();
    }
}
