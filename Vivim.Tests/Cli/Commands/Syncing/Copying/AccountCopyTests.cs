using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Commands.Syncing.Copying;
using Vivim.Devices.Transfer;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Cli.Commands.Syncing.Copying;

/// <summary>The pages and the file names of an export. The web app's export.test.ts checks its own against the vectors.</summary>
public sealed partial class AccountCopyTests
{
    private const string Time = "2027-01-05T13:40:00Z";
    private const string Markup = "\"'><script src=//example.org/a.js></script>&amp;";

    private static readonly NameCase[] Names =
    [
        new("", "Red above blue", "image/jpeg", "media/day-red-above-blue.jpg"),
        new("RED above blue.JPEG", "", "image/jpeg", "media/day-red-above-blue_2.jpg"),
        new("Käse & Brötchen.png", "ignored", "image/png", "media/day-kase-brotchen.png"),
        new("海.png", "", "image/png", "media/day.png"),
        new("../../.ssh/authorized_keys", "", "text/plain", "media/day-ssh-authorized-keys.txt"),
        new("C:\\CON. ", "", "text/plain", "media/day-c-con.txt"),
        new("photo\u202egpj.exe", "", "application/x-msdownload", "media/day-photo-gpj-exe.bin"),
        new("page.html", "", "text/html", "media/day-page-html.bin"),
        new("drawing.svg", "", "image/svg+xml", "media/day-drawing-svg.bin"),
        new("Report.DOCX", "", "application/zip", "media/day-report.docx"),
        new($"{new string('a', 39)} b", "", "video/mp4", $"media/day-{new string('a', 39)}.mp4"),
    ];

    [Fact]
    public void A_file_gets_a_name_that_is_safe_everywhere_and_its_own()
    {
        var names = new CopyNames();

        var paths = Names.Select(one => names.NameFile("media/day", new CopiedFile("cid", one.MediaType, one.Name, one.Alt)));

        Assert.Equal(Names.Select(one => one.Path), paths.ToList());
    }

    [Fact]
    public void What_people_have_written_stays_text()
    {
        var plain = CopyPages.Render(CreateCopy("words")).Select(page => page.Value);
        var marked = CopyPages.Render(CreateCopy(Markup)).Select(page => page.Value).ToList();

        Assert.Equal(plain.Select(ListTags), marked.Select(ListTags));
        Assert.All(marked, page => Assert.Contains(Markup, WebUtility.HtmlDecode(page), StringComparison.Ordinal));
    }

    [Fact]
    public void No_name_turns_the_words_after_it_around()
    {
        var pages = CopyPages.Render(CreateCopy("\u2069\u202e\u2029"));

        Assert.All(pages, page => Assert.DoesNotMatch("[\u2029\u202e\u2069]", Block().Replace(page.Value, "")));
    }

    [Fact]
    public void The_vectors_are_current()
    {
        var whole = CreateCopy("<a href='//x'>\"&\u2069\u202eé\n");
        AccountCopy[] copies = [whole, whole with { Posts = [], Conversations = null, Notes = null, Lacks = [] }];
        var vectors = new
        {
            Names,
            Copies = copies.Select(copy => new { copy, pages = CopyPages.Render(copy).ToDictionary() }),
            History = JsonNode.Parse(ExportedHistory.Decode(CreateHistory().Encode()).Encode()),
        };

        // An editor would obey the two characters that change the direction.
        var json = JsonSerializer.Serialize(vectors, AccountManifest.Json)
            .Replace("\u2069", @"\u2069", StringComparison.Ordinal)
            .Replace("\u202e", @"\u202e", StringComparison.Ordinal);
        GeneratedFile.AssertCurrent(Repository.PathOf("docs/spec/vectors/export.json"), $"{json}\n");
    }

    /// <summary>Has one circle with every field, and one with none that may be left out.</summary>
    private static ExportedHistory CreateHistory()
    {
        var bytes = ByteString.CopyFromUtf8("bytes?>");
        var roster = new V1.Roster { Circle = "first", Hash = bytes };
        var entry = new CarriedEntry("entry", ulong.MaxValue, bytes, new CarriedSignedEntry(bytes, bytes));
        var circle = new CarriedCircle("first", "circle:first", V1.MailboxStatus.Active, [entry])
        {
            Roster = roster,
            Merged = roster,
            LostBranches = [new CarriedBranch(roster, bytes, roster), new CarriedBranch(roster)],
            IsLeaving = true,
            Successor = "second",
            Succession = new CarriedSuccession(ulong.MaxValue, IsTrusted: true, ["earlier"], IsFollowed: false),
        };
        return new ExportedHistory(
            ExportedHistory.CurrentFormat,
            [bytes],
            [circle, new CarriedCircle("second", "", V1.MailboxStatus.Unspecified, [])],
            [new V1.ReceivedEvent { Id = "event", Event = bytes }],
            [new V1.Preference { Kind = V1.PreferenceKind.MuteWord, Name = "gossip", Value = "on", ChangedMs = 1 }]);
    }

    /// <summary>Lists a page's tags with the names of their attributes.</summary>
    private static string ListTags(string page) => string.Concat(Tag().Matches(page).Select(tag => Value().Replace(tag.Value, "")));

    /// <summary>Puts a text into every field that a person or a node chooses.</summary>
    private static AccountCopy CreateCopy(string text)
    {
        var person = new CopiedPerson($"did:vivim:{text}", text);
        CopiedFile[] files =
        [
            new(text, text, text, text, "media/picture.jpg"),
            new(text, text, "", "", "media/other.bin"),
            new(text, text, text, text),
        ];
        CopiedPost[] posts =
        [
            new(text, Time, text, files, ReplyTo: text, Quote: text),
            new("lost", Time, Text: null, files[..1], ReplyTo: null, Quote: null),
            new("repost", Time, "", [], ReplyTo: null, Quote: text),
        ];
        CopiedMessage[] messages =
        [
            new(text, Time, "message", person, text)
            {
                Ai = text,
                ReplyTo = text,
                Files = files,
                EarlierTexts = [text],
                Poll = [new CopiedChoice(text, [person, person]), new CopiedChoice(text, [])],
                Reactions = [new CopiedChoice(text, [person])],
                Quotes = [new CopiedQuote(Time, person, text)],
            },
            new("line", Time, "system", person, text),
        ];
        var notes = new CopiedNotes([new(text, text)], [new(text, [text])], [new(text, text, TimeMs: 0)], [new(Time, text)]);
        var people = new CopiedPeople(new CopiedProfile(person.Did, text, text, files[..1]), [person], [], [person]);
        return new AccountCopy(Time, people, posts, [new(text, text, "messages/chat.html", messages)], notes, [text]);
    }

    [GeneratedRegex("<[^>]*>", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Tag();

    [GeneratedRegex("\"[^\"]*\"", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Value();

    /// <summary>Matches a text's own block, and the value of an attribute.</summary>
    [GeneratedRegex("<blockquote[^>]*>[^<]*|\"[^\"<]*\"", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Block();

    private sealed record NameCase(string Name, string Alt, string MediaType, string Path);
}
