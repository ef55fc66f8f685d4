using System.Security;
using System.Text.RegularExpressions;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>
/// Renders a copy as pages that need no script and no network. Whatever a person or a node has written goes through
/// <see cref="Escape"/>. apps/Vivim.Web/src/moving/pages.ts renders the same bytes, which docs/spec/vectors/export.json checks.
/// </summary>
internal static partial class CopyPages
{
    private const int ShortDidLength = 19;

    private const string Head = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src 'self' file:; style-src 'unsafe-inline'">
        <style>
        :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
        main { max-width: 44rem; margin: auto; padding: 0 1rem }
        article { border-top: 1px solid gray }
        blockquote { margin: .5rem 0; padding: 0 .75rem; border-inline-start: 3px solid gray; overflow: hidden }
        blockquote { white-space: pre-wrap; unicode-bidi: plaintext }
        figure { margin: .5rem 0 }
        img { max-width: 100%; max-height: 30rem }
        code, figcaption, header { font-size: .875rem }
        </style>

        """;

    private const string Instructions = """
        <h2 id="import">Move to another operator</h2>
        <p>In its app, sign in by your recovery code.
        In Settings, choose this folder or its zip file under “Move to this operator”.</p>
        <p>Or use the command line, with your recovery code in the file CODE.
        The first command signs out all your devices. Skip it if the command line has your signing key.</p>
        <p><code>vivim id recover NAME --recovery CODE --node ADDRESS</code></p>
        <p><code>vivim account import FOLDER --recovery CODE --key NAME --node ADDRESS</code></p>
        <p>The export has no signing keys, no grants, and no unsent or expiring messages.</p>

        """;

    /// <summary>Lists each page's path and content.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Render(AccountCopy copy) =>
        (copy.Conversations ?? []).Select(one => KeyValuePair.Create(one.Path, RenderConversation(one)))
            .Prepend(KeyValuePair.Create("index.html", RenderIndex(copy)));

    private static string RenderIndex(AccountCopy copy)
    {
        var (profile, following, followers, friends) = copy.People;
        var privateParts = copy is { Conversations: { } conversations, Notes: { } notes }
            ? RenderList("messages", "Messages", conversations, RenderLink) + RenderNotes(notes)
            : "<h2 id=\"messages\">Messages</h2>\n"
                + "<p>Your messages and drafts are encrypted here, and only an import opens them.</p>\n";
        return RenderPage(
            profile.Name.Length > 0 ? profile.Name : profile.Did,
            $"<p>{RenderCode(profile.Did)}, exported from VIVIM on {RenderTime(copy.Time)}</p>\n"
                + RenderText(profile.About)
                + RenderFiles(profile.Files, root: "")
                + "<nav><a href=\"#posts\">Posts</a> · <a href=\"#following\">People</a> · "
                + "<a href=\"#messages\">Messages</a> · <a href=\"#import\">Move</a></nav>\n"
                + (copy.Lacks.Count > 0 ? RenderList("missing", "Missing", copy.Lacks, RenderName) : "")
                + $"<h2 id=\"posts\">Posts ({copy.Posts.Count})</h2>\n"
                + string.Concat(copy.Posts.Select(RenderPost))
                + RenderList("following", "Following", following, RenderPerson)
                + RenderList("followers", "Followers", followers, RenderPerson)
                + RenderList("friends", "Friends", friends, RenderPerson)
                + privateParts
                + Instructions);
    }

    private static string RenderConversation(CopiedConversation conversation) => RenderPage(
        conversation.Name,
        $"<nav><a href=\"../index.html#messages\">All conversations</a></nav>\n<p>{RenderCode(conversation.Id)}</p>\n"
            + string.Concat(conversation.Messages.Select(RenderMessage)));

    private static string RenderPage(string title, string body) =>
        $"{Head}<title>{Escape(Flatten(title))}</title>\n<main>\n<h1>{RenderName(title)}</h1>\n{body}</main>\n";

    private static string RenderPost(CopiedPost post)
    {
        var reply = post.ReplyTo is null ? "" : $", replies to {RenderCode(post.ReplyTo)}";
        var verb = post is { Text: "", Files: [] } ? "reposts" : "quotes";
        var quote = post.Quote is null ? "" : $", {verb} {RenderCode(post.Quote)}";
        return RenderArticle(
            post.Id,
            RenderTime(post.Time) + reply + quote,
            RenderText(post.Text) + RenderFiles(post.Files, root: ""));
    }

    private static string RenderMessage(CopiedMessage message)
    {
        var kind = message.Kind == "message" ? "" : $", {Escape(message.Kind)}";
        var ai = message.Ai.Length == 0 ? "" : $", written by the AI {RenderName(message.Ai)}";
        var reply = message.ReplyTo is null ? "" : $", <a href=\"#{Escape(message.ReplyTo)}\">a reply</a>";

        // Only a device's own words stand outside the bars, so no text can pass for a change of the members.
        var text = message.Kind == "system" ? $"<p>{RenderName(message.Text)}</p>\n" : RenderText(message.Text);
        var quotes = message.Quotes.Select(
            one => $"<p>quotes {RenderSender(one.Sender)}, {RenderTime(one.Time)}</p>\n{RenderText(one.Text)}");
        return RenderArticle(
            message.Id,
            $"{RenderSender(message.Sender)}, {RenderTime(message.Time)}{kind}{ai}{reply}",
            text
                + RenderChoices("Option", message.Poll)
                + string.Concat(quotes)
                + RenderFiles(message.Files, root: "../")
                + RenderEarlier(message.EarlierTexts.Select(RenderText))
                + RenderChoices("Reaction", message.Reactions));
    }

    private static string RenderNotes(CopiedNotes notes) =>
        RenderList("drafts", "Drafts", notes.Drafts, one => RenderName(one.Name) + RenderText(one.Text))
        + RenderList("lists", "Lists", notes.Lists, one => RenderName(one.Name) + string.Concat(one.Items.Select(RenderText)))
        + RenderList(
            "bookmarks",
            "Bookmarks",
            notes.Bookmarks,
            one => $"{RenderTime(AccountCopy.FormatTime(one.TimeMs))}, {RenderCode(one.Post)}{RenderText(one.Note)}")
        + RenderList("notes", "Notes for your assistant", notes.Assistant, one => RenderTime(one.Time) + RenderText(one.Text));

    private static string RenderList<T>(string id, string heading, IReadOnlyList<T> items, Func<T, string> render) =>
        $"<h2 id=\"{id}\">{heading} ({items.Count})</h2>\n"
        + $"<ul>\n{string.Concat(items.Select(one => $"<li>{render(one)}</li>\n"))}</ul>\n";

    private static string RenderArticle(string id, string header, string body) =>
        $"<article id=\"{Escape(id)}\">\n<header>{header}</header>\n{body}</article>\n";

    private static string RenderEarlier(IEnumerable<string> versions) =>
        string.Concat(versions.Select(one => $"<details><summary>Earlier version</summary>\n{one}</details>\n"));

    private static string RenderChoices(string noun, IEnumerable<CopiedChoice> choices) => string.Concat(
        from choice in choices
        let people = choice.People.Count > 0 ? string.Join(", ", choice.People.Select(RenderSender)) : "nobody"
        select $"<p>{noun} {RenderName(choice.Text)}: {people}</p>\n");

    /// <param name="root">Leads from the page to the export's folder.</param>
    private static string RenderFiles(IEnumerable<CopiedFile> files, string root) => string.Concat(files.Select(file =>
    {
        string[] labels = [file.Name, file.Alt];
        var described = string.Concat(labels.Where(one => one.Length > 0).Select(one => $" {RenderName(one)}"));
        if (file.Path is null) return $"<p>The export lacks the file {RenderCode(file.Cid)}{described}</p>\n";
        var address = Escape(root + file.Path);
        var picture = Picture().IsMatch(file.Path) ? $"<img src=\"{address}\" alt=\"{Escape(file.Alt)}\" loading=\"lazy\">" : "";
        return $"<figure>{picture}<figcaption><a href=\"{address}\">{Escape(file.Path)}</a>{described}</figcaption></figure>\n";
    }));

    private static string RenderLink(CopiedConversation one) =>
        $"<a href=\"{Escape(one.Path)}\">{RenderName(one.Name)}</a> ({one.Messages.Count})";

    private static string RenderPerson(CopiedPerson person) => $"{RenderName(person.Name)} {RenderCode(person.Did)}";

    /// <summary>Anybody can take any name, so the start of the DID stands beside it.</summary>
    private static string RenderSender(CopiedPerson person) =>
        RenderPerson(person with { Did = person.Did[..Math.Min(person.Did.Length, ShortDidLength)] });

    private static string RenderTime(string time) => $"<time datetime=\"{time}\">{time[..10]} {time[11..16]} UTC</time>";

    /// <summary>A block of its own ends every change of direction within it.</summary>
    private static string RenderText(string? text) => text switch
    {
        null => "<p>The export lacks this text.</p>\n",
        "" => "",
        _ => $"<blockquote dir=\"auto\">{Escape(text)}</blockquote>\n",
    };

    private static string RenderName(string name) => $"<bdi>{Escape(Flatten(name))}</bdi>";

    private static string RenderCode(string id) => $"<code>{Escape(Flatten(id))}</code>";

    /// <summary>Replaces what could end a name's isolation, and so turn the words after it around.</summary>
    private static string Flatten(string name) => BreakOrDirection().Replace(name, " ");

    private static string Escape(string text) => SecurityElement.Escape(text);

    [GeneratedRegex(@"[\p{Cc}\u2028-\u202e\u2066-\u2069]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex BreakOrDirection();

    [GeneratedRegex(@"\.(?:avif|bmp|gif|jpg|png|webp)\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Picture();
}
