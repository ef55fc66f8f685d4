using System.Text;
using System.Text.Json;
using Google.Protobuf.WellKnownTypes;
using Vivim.Devices.Crypto;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>What an event may hold. No node can check that, so the sender and every reader do.</summary>
internal static class MessageRules
{
    /// <summary>The longest text, and the longest JSON of a tool, in bytes.</summary>
    public const int MaxTextBytes = 64 << 10;

    /// <summary>The most files of one message.</summary>
    public const int MaxAttachments = 16;

    /// <summary>The most messages that one message quotes.</summary>
    public const int MaxShared = 200;

    /// <summary>The largest event, in bytes.</summary>
    internal const int MaxEventBytes = 192 << 10;

    private const int MaxMetadataBytes = 8 << 10;
    private const int MaxMetadataDepth = 16;
    private const int MaxLabelBytes = 255;
    private const int MaxAltBytes = 2_000;
    private const int MaxPollOptions = 10;
    private const int CallSessionBytes = 32;

    /// <summary>The latest timestamp or expiry.</summary>
    public static long MaxTimeMs { get; } = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The type of a message whose first attachment has a media type.</summary>
    public static MessageType Classify(string mediaType) => mediaType.Split('/')[0] switch
    {
        "image" => MessageType.Image,
        "video" => MessageType.Video,
        "audio" => MessageType.Audio,
        _ => MessageType.File,
    };

    /// <summary>Checks the texts of a draft, so that a caller can do so before it uploads files.</summary>
    /// <exception cref="MalformedException">One is too long.</exception>
    public static void ValidateTexts(MessageContent content, IEnumerable<string> alts)
    {
        RequireSize(content.Text, MaxTextBytes, "a text");
        RequireSize(content.Language, MaxLabelBytes, "a language");
        RequireSize(content.Ai, MaxLabelBytes, "an AI's name");
        foreach (var alt in alts) RequireSize(alt, MaxAltBytes, "an alt text");
    }

    /// <summary>Decodes and checks the event of an entry.</summary>
    /// <param name="key">The did:key that has signed the entry.</param>
    /// <exception cref="MalformedException">The message names the rule.</exception>
    internal static MessageEvent Decode(ReadOnlySpan<byte> bytes, string sender, string key, bool isByAgent, string chainId)
    {
        Require(bytes.Length <= MaxEventBytes, "the message is too large");
        var sent = CircleFields.Parse(MessageEvent.Parser, bytes);
        Require(sent.Sender == sender, "the message names another sender");
        Require(sent.Delete is not { IsOfChat: true }, "only an archive deletes a chat");
        Validate(sent, isByAgent);
        Require(
            sent.Vote is not { } cast || (cast.Vote.Key == key && Polls.Verify(cast.Target, sender, cast.Vote, chainId)),
            "the vote is not signed by its sender's key");
        return sent;
    }

    /// <param name="isByAgent">Whether an AI's device has signed it.</param>
    /// <exception cref="MalformedException">The message names the rule.</exception>
    internal static void Validate(MessageEvent sent, bool isByAgent)
    {
        Require(sent.CalculateSize() <= MaxEventBytes, $"a message has at most {MaxEventBytes} bytes in all");
        Require(sent.TimestampMs >= 0 && sent.TimestampMs <= MaxTimeMs, "the timestamp is no date");
        Require(sent.ExpiresMs >= 0 && sent.ExpiresMs <= MaxTimeMs, "the expiry is no date");
        switch (sent.ActionCase)
        {
            case MessageEvent.ActionOneofCase.Message:
                Validate(sent.Message, isByAgent);
                break;
            case MessageEvent.ActionOneofCase.Edit:
                RequireId(sent.Edit.Target);
                RequireSize(sent.Edit.Text, MaxTextBytes, "a text");
                Require(!isByAgent, "an agent's device may not edit, since it could put its words under a person's name");
                break;
            case MessageEvent.ActionOneofCase.Delete:
                RequireId(sent.Delete.Target);
                Require(sent.ExpiresMs == 0, "a deletion does not expire");
                break;
            case MessageEvent.ActionOneofCase.React:
                RequireId(sent.React.Target);
                RequireSize(sent.React.Emoji, ReactAction.MaxBytes, "a reaction");
                break;
            case MessageEvent.ActionOneofCase.Vote:
                RequireId(sent.Vote.Target);
                Require(sent.Vote.Vote is { Person: "" }, "a vote is missing, or names its person");
                Require(!isByAgent, "an agent's device may not vote");
                break;
            case MessageEvent.ActionOneofCase.Signal:
                RequireId(sent.Signal.Target);
                Require(sent.ExpiresMs > 0, "a call's signal must expire");
                Require(sent.Signal.Session.Length == CallSessionBytes, "a call's signal names no session");
                Require(!isByAgent, "an agent's device may not take part in a call");
                break;
            case MessageEvent.ActionOneofCase.Report:
                RequireId(sent.Report.Target);
                Require(
                    sent.Report.Outcome is CallOutcome.Declined or CallOutcome.Answered, "a call's report has no outcome");
                Require(!isByAgent, "an agent's device may not take part in a call");
                break;
            default:
                throw new MalformedException("the message is of a kind that this version does not know");
        }
    }

    private static void Validate(SocialMessage message, bool isByAgent)
    {
        Require(
            message is
            {
                Id: "", Sender: "", Recipients.Count: 0, TimestampMs: 0, Reactions.Count: 0, ExpiresMs: 0,
                EarlierTexts.Count: 0, IsDeleted: false, Conversation: "", IsByFormerKey: false,
                IsPending: false, Sequence: 0, Delivery: null, Gap: GapState.Unspecified,
            },
            "a message may not state the fields that its readers derive");
        var content = message.Content ?? new MessageContent();
        ValidateTexts(content, message.Attachments.Select(file => file.Alt));
        if (message.ThreadId.Length > 0) RequireId(message.ThreadId);
        if (message.ReplyTo.Length > 0) RequireId(message.ReplyTo);
        if (message.Metadata is { } metadata)
        {
            Require(metadata.CalculateSize() <= MaxMetadataBytes, $"metadata has at most {MaxMetadataBytes} bytes");
            Require(
                IsJson(Value.ForStruct(metadata), MaxMetadataDepth),
                $"metadata is JSON of at most {MaxMetadataDepth} levels");
        }

        Require(message.Attachments.Count <= MaxAttachments, $"a message has at most {MaxAttachments} attachments");
        foreach (var file in message.Attachments) Validate(file);

        var isOfTool = message.Type is MessageType.ToolCall or MessageType.ToolResult;
        var isOfAi = isByAgent || isOfTool || message.Type == MessageType.AiResponse;
        Require(!isOfAi || !string.IsNullOrWhiteSpace(content.Ai), "a message of an AI must name it");
        Require(isOfTool == (content.Tool is not null), "only tool calls and their results name a tool, and they must");
        if (content.Tool is { } tool) Validate(tool);
        Require((message.Type == MessageType.Call) == (message.Call is not null), "only a call describes one, and it must");
        Require(!isByAgent || message.Call is null, "an agent's device may not take part in a call");
        ValidateType(message, content);
        if (message.Poll is null && message.Shared.Count == 0) return;
        Require(message is { Type: MessageType.Text, IsPost: false }, "only a text message has a poll, or quotes others");
        if (message.Poll is { } poll) Validate(poll);
        Require(message.Shared.Count <= MaxShared, $"a message quotes at most {MaxShared} others");
        foreach (var quoted in message.Shared) Validate(quoted);
    }

    private static void Validate(Poll poll)
    {
        var options = poll.Options;
        Require(options.Count is >= 2 and <= MaxPollOptions, $"a poll has 2 to {MaxPollOptions} options");
        Require(!options.Any(string.IsNullOrWhiteSpace), "an option is empty");
        Require(options.Distinct().Count() == options.Count, "two options are the same");
        foreach (var option in options) RequireSize(option, MaxLabelBytes, "an option");
        Require(poll.ClosesMs > 0 && poll.ClosesMs <= MaxTimeMs, "a poll's end is no date");
        Require(poll.Votes.Count == 0, "a poll may not state its votes");
        if (poll.ShareWith.Length == 0) return;
        Require(CircleFields.IsId(poll.ShareWith), "a circle's id has 64 hexadecimal digits");
        Require(options is ["Allow", "Refuse"], "a request to share has the options Allow and Refuse");
    }

    private static void Validate(SharedMessage quoted)
    {
        CircleFields.ParsePerson(quoted.Author);
        Require(quoted.TimestampMs >= 0 && quoted.TimestampMs <= MaxTimeMs, "the timestamp is no date");
        RequireSize(quoted.Ai, MaxLabelBytes, "an AI's name");
    }

    private static void ValidateType(SocialMessage message, MessageContent content)
    {
        switch (message.Type)
        {
            case MessageType.Text or MessageType.AiResponse:
                Require(!string.IsNullOrWhiteSpace(content.Text), "the message is empty");
                break;
            case MessageType.Image or MessageType.Video or MessageType.Audio:
                Require(
                    message.Attachments is [var first, ..] && Classify(first.MediaType) == message.Type,
                    "the first attachment is not of the message's type");
                break;
            case MessageType.File:
                Require(message.Attachments.Count > 0, "a file message needs an attachment");
                break;
            case MessageType.ToolCall or MessageType.ToolResult:
                break;
            case MessageType.Call:
                Require(
                    content.Text.Length == 0 && message is { Attachments.Count: 0, IsPost: false },
                    "a call has no text or file, and is no post");
                Require(
                    message.Call is { Outcome: CallOutcome.Unspecified, DurationS: 0 }, "a call may not state its outcome");
                break;
            case MessageType.System:
                throw new MalformedException("nobody may send a system message");
            default:
                throw new MalformedException("the message is of a type that this version does not know");
        }
    }

    private static void Validate(MessageAttachment file)
    {
        Require(Cid.TryParse(file.Cid, out _), Cid.Form);
        Require(file.Key.Length == Aead.KeySize, $"an attachment's key has {Aead.KeySize} bytes");
        RequireSize(file.MediaType, MaxLabelBytes, "a media type");
        RequireSize(file.Name, MaxLabelBytes, "a file's name");
    }

    private static void Validate(MessageTool tool)
    {
        Require(tool is { CallId.Length: > 0, Name.Length: > 0 }, "a tool needs its name and the id of its call");
        RequireSize(tool.CallId, MaxLabelBytes, "the id of a call");
        RequireSize(tool.Name, MaxLabelBytes, "a tool's name");
        RequireSize(tool.Json, MaxTextBytes, "a tool's JSON");
        try
        {
            JsonDocument.Parse(tool.Json).Dispose();
        }
        catch (JsonException)
        {
            throw new MalformedException("a tool's arguments and result must be JSON");
        }
    }

    private static bool IsJson(Value value, int depth) => value.KindCase switch
    {
        Value.KindOneofCase.None => false,
        Value.KindOneofCase.NumberValue => double.IsFinite(value.NumberValue),
        Value.KindOneofCase.StructValue => depth > 0 && value.StructValue.Fields.Values.All(one => IsJson(one, depth - 1)),
        Value.KindOneofCase.ListValue => depth > 0 && value.ListValue.Values.All(one => IsJson(one, depth - 1)),
        _ => true,
    };

    private static void RequireId(string id) => Require(CircleFields.IsId(id), "a message's id has 64 hexadecimal digits");

    private static void RequireSize(string text, int maxBytes, string what) =>
        Require(Encoding.UTF8.GetByteCount(text) <= maxBytes, $"{what} has at most {maxBytes} bytes");

    private static void Require(bool condition, string problem)
    {
        if (!condition) throw new MalformedException(problem);
    }
}
