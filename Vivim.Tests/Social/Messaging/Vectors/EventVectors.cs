using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.Vectors.Cast;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>Events on both sides of each rule.</summary>
internal static class EventVectors
{
    private const long LastMs = 253_402_300_799_999;

    private static readonly string Target = DeriveId("target");

    public static List<EventVector> Make() =>
        [.. MakeTexts(), .. MakeFiles(), .. MakeTools(), .. MakePolls(), .. MakeChanges(), .. MakeCalls()];

    private static List<EventVector> MakeTexts() =>
    [
        Text("a text", null, _ => { }),
        Text("the longest text", null, one => one.Content.Text = Fill(64 << 10)),
        Text("a text that is a byte longer", "a text has", one => one.Content.Text = Fill((64 << 10) - 1) + "é"),
        Text("a text of white space", "empty", one => one.Content.Text = " \t\n\u0085\u00a0\u2028\u3000"),
        Text("a text of a zero-width space", null, one => one.Content.Text = "\u200b"),
        Text("no content", "empty", one => one.Content = null),
        Text("a long language", "a language", one => one.Content.Language = Fill(256)),
        Text("a reply", null, one => one.MergeFrom(new SocialMessage { ReplyTo = Target, ThreadId = Target })),
        Text("a reply to no id", "64 hexadecimal", one => one.ReplyTo = Target[1..]),
        Text("a thread in upper case", "64 hexadecimal", one => one.ThreadId = Target.ToUpperInvariant()),
        Text("a stated sender", "derive", one => one.Sender = Bob.Did),
        Text("a stated reaction", "derive", one => one.Reactions.Add(new MessageReaction())),
        Text("a stated sequence", "derive", one => one.Sequence = 1),
        Text("a stated deletion", "derive", one => one.IsDeleted = true),
        Text("a stated delivery", "derive", one => one.Delivery = new MessageDelivery()),
        Text("a stated gap", "derive", one => one.Gap = GapState.Open),
        Text("a system message", "system message", one => one.Type = MessageType.System),
        Text("an unknown type", "does not know", one => one.Type = (MessageType)99),
        Text("metadata of 16 levels", null, one => one.Metadata = Nest(16, Value.ForNumber(1))),
        Text("metadata of 17 levels", "16 levels", one => one.Metadata = Nest(17, Value.ForNumber(1))),
        Text("infinite metadata", "metadata", one => one.Metadata = Nest(1, Value.ForNumber(double.PositiveInfinity))),
        Text("metadata of 8 KiB", null, one => one.Metadata = Nest(1, Value.ForString(Fill((8 << 10) - 12)))),
        Text("larger metadata", "8192 bytes", one => one.Metadata = Nest(1, Value.ForString(Fill((8 << 10) - 11)))),
        Text("an AI's answer without its name", "must name it", one => one.Type = MessageType.AiResponse),
        ByAgent(Text("an agent's text", null, one => one.Content.Ai = "helper")),
        ByAgent(Text("an agent's text without its name", "must name it", _ => { })),
        Case("the last time", null, new() { Message = CreateText(), TimestampMs = LastMs, ExpiresMs = LastMs }),
        Case("a later timestamp", "no date", new() { Message = CreateText(), TimestampMs = LastMs + 1 }),
        Case("a negative expiry", "no date", new() { Message = CreateText(), ExpiresMs = -1 }),
        Case("no action", "does not know", new()),
    ];

    private static List<EventVector> MakeFiles() =>
    [
        Image("an image", null, _ => { }),
        Image("an image that is a video", "message's type", one => one.MediaType = "video/mp4"),
        Image("a file without a CID", "CID", one => one.Cid = "bafy"),
        Image("a file with a short key", "key has", one => one.Key = Zeros(31)),
        Image("a file with a long name", "file's name", one => one.Name = Fill(256)),
        Image("the longest alt text", null, one => one.Alt = Fill(2_000)),
        Image("a longer alt text", "alt text", one => one.Alt = Fill(2_001)),
        Text("16 files", null, one => one.Attachments.AddRange(Enumerable.Repeat(CreateFile(), 16))),
        Text("17 files", "16 attachments", one => one.Attachments.AddRange(Enumerable.Repeat(CreateFile(), 17))),
        Text("a file message without a file", "needs an attachment", one => one.Type = MessageType.File),
    ];

    private static List<EventVector> MakeTools() =>
    [
        Tool("a tool call", null, _ => { }),
        Tool("a tool without the id of its call", "id of its call", one => one.CallId = ""),
        Tool("a tool's JSON of 64 levels", null, one => one.Json = new string('[', 64) + new string(']', 64)),
        Tool("a tool's JSON of 65 levels", "must be JSON", one => one.Json = new string('[', 65) + new string(']', 65)),
        Tool("a tool's JSON with brackets in a text", null, one => one.Json = $"\"{new string('[', 65)}\""),
        Tool("a tool's JSON with a trailing comma", "must be JSON", one => one.Json = "[1,]"),
        Tool("a tool without JSON", "must be JSON", one => one.Json = ""),
        Text("a text with a tool", "only tool calls", one => one.Content.Tool = CreateTool()),
    ];

    private static List<EventVector> MakePolls()
    {
        var quote = new SharedMessage { Author = Bob.Did, Text = "e4" };
        return
        [
            Poll("a poll of 10 options", null, [.. "0123456789".Select(digit => $"{digit}")]),
            Poll("a poll of 11 options", "2 to 10", [.. "0123456789a".Select(digit => $"{digit}")]),
            Poll("a poll of one option", "2 to 10", ["a"]),
            Poll("a poll that repeats an option", "the same", ["a", "a"]),
            Poll("a poll with a blank option", "empty", ["a", " "]),
            Poll("a poll with a long option", "an option has", ["a", Fill(256)]),
            Poll("a poll without an end", "no date", ["a", "b"], one => one.Poll.ClosesMs = 0),
            Poll("a poll with votes", "its votes", ["a", "b"], one => one.Poll.Votes.Add(new PollVote())),
            Poll("a poll in a post", "only a text", ["a", "b"], one => one.IsPost = true),
            Poll("a request to share", null, ["Allow", "Refuse"], one => one.Poll.ShareWith = Target),
            Poll("a swapped request", "Allow and Refuse", ["Refuse", "Allow"], one => one.Poll.ShareWith = Target),
            Text("a quote", null, one => one.Shared.Add(quote)),
            Text("a quote of a key", "did:vivim", one => one.Shared.Add(new SharedMessage(quote) { Author = Bob.KeyDid })),
        ];
    }

    private static List<EventVector> MakeChanges()
    {
        var edit = new EditMessage { Target = Target, Text = "e5" };
        var deletion = new DeleteMessage { Target = Target };
        var vote = new CastVote { Target = Target, Vote = new PollVote { Option = 1 } };
        return
        [
            Case("an edit", null, new() { Edit = edit }),
            Case("an edit without a target", "64 hexadecimal", new() { Edit = new(edit) { Target = "" } }),
            Case("a long edit", "a text has", new() { Edit = new(edit) { Text = Fill((64 << 10) + 1) } }),
            ByAgent(Case("an agent's edit", "may not edit", new() { Edit = edit })),
            Case("a deletion", null, new() { Delete = deletion }),
            Case("a deletion that expires", "does not expire", new() { Delete = deletion, ExpiresMs = 1 }),
            Case("the longest reaction", null, new() { React = new() { Target = Target, Emoji = Fill(60) + "🙂" } }),
            Case("a longer reaction", "a reaction", new() { React = new() { Target = Target, Emoji = Fill(61) + "🙂" } }),
            Case("a vote", null, new() { Vote = vote }),
            Case("a missing vote", "is missing", new() { Vote = new(vote) { Vote = null } }),
            Case("a vote with its person", "its person", new() { Vote = new(vote) { Vote = new() { Person = Bob.Did } } }),
            ByAgent(Case("an agent's vote", "may not vote", new() { Vote = vote })),
        ];
    }

    private static List<EventVector> MakeCalls()
    {
        var call = new SocialMessage { Type = MessageType.Call, Call = new CallInfo { HasVideo = true } };
        var signal = new CallSignal { Target = Target, Session = Zeros(32), Kind = CallSignalKind.Join };
        var report = new CallReport { Target = Target, Outcome = CallOutcome.Answered };
        return
        [
            Case("a call", null, new() { Message = call }),
            Case("a call with a text", "has no text", new() { Message = new(call) { Content = new() { Text = "a" } } }),
            Case("a call's duration", "its outcome", new() { Message = new(call) { Call = new() { DurationS = 1 } } }),
            Text("a text with a call", "only a call", one => one.Call = new CallInfo()),
            Case("a signal", null, new() { Signal = signal, ExpiresMs = 1 }),
            Case("a signal that stays", "must expire", new() { Signal = signal }),
            Case("a signal without a session", "no session", new() { Signal = new() { Target = Target }, ExpiresMs = 1 }),
            ByAgent(Case("an agent's signal", "in a call", new() { Signal = signal, ExpiresMs = 1 })),
            Case("a report", null, new() { Report = report }),
            Case("a report without an outcome", "no outcome", new() { Report = new() { Target = Target } }),
        ];
    }

    private static string Fill(int bytes) => new('a', bytes);

    private static Struct Nest(int levels, Value value) =>
        new() { Fields = { ["a"] = levels == 1 ? value : Value.ForStruct(Nest(levels - 1, value)) } };

    private static SocialMessage CreateText() => new() { Type = MessageType.Text, Content = new() { Text = "Your move" } };

    private static MessageTool CreateTool() => new() { CallId = "1", Name = "search", Json = "{}" };

    private static MessageAttachment CreateFile() =>
        new() { Cid = $"{Cid.Of(CidCodec.Raw, [])}", Key = Zeros(32), MediaType = "image/png" };

    private static EventVector Image(string name, string? error, Action<MessageAttachment> change)
    {
        var file = CreateFile();
        change(file);
        return Case(name, error, new() { Message = new() { Type = MessageType.Image, Attachments = { file } } });
    }

    private static EventVector Tool(string name, string? error, Action<MessageTool> change)
    {
        var content = new MessageContent { Ai = "helper", Tool = CreateTool() };
        change(content.Tool);
        return Case(name, error, new() { Message = new() { Type = MessageType.ToolCall, Content = content } });
    }

    private static EventVector Poll(string name, string? error, string[] options, Action<SocialMessage>? change = null) =>
        Text(name, error, message =>
        {
            message.Poll = new Poll { Options = { options }, ClosesMs = 1 };
            change?.Invoke(message);
        });

    private static EventVector Text(string name, string? error, Action<SocialMessage> change)
    {
        var message = CreateText();
        change(message);
        return Case(name, error, new() { Message = message });
    }

    private static EventVector ByAgent(EventVector vector) => vector with { IsByAgent = true };

    private static EventVector Case(string name, string? error, MessageEvent sent)
    {
        sent.Sender = Alice.Did;
        return new EventVector(name, sent.ToByteArray(), IsByAgent: false, error);
    }
}
