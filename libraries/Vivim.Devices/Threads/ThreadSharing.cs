using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Threads;

/// <summary>The outcome of sharing.</summary>
/// <param name="Sent">The shared messages, or the request for consent.</param>
/// <param name="Shared">How many messages are shared. It is 0 for a request.</param>
/// <param name="Withheld">The persons whose messages stay out, because they have not consented.</param>
internal sealed record Sharing(Sent Sent, int Shared, IReadOnlyList<string> Withheld);

/// <summary>
/// Quotes a conversation to a circle, under that circle's encryption, and only with each author's consent.
/// </summary>
internal static class ThreadSharing
{
    private const int MaxBytes = 128 << 10;

    private static readonly TimeSpan ConsentTime = TimeSpan.FromDays(7);

    /// <summary>
    /// Shares the messages of an encrypted conversation. If others have written there, the first call asks them in a
    /// poll. A later call shares what the person and those who have consented wrote before that poll.
    /// </summary>
    /// <exception cref="VivimException">
    /// CIRCLE_FORBIDDEN: nobody has consented yet, or there is nothing to share.
    /// </exception>
    public static async Task<Sharing> ShareToCircleAsync(
        this MessageDevice device, string conversation, Roster circle, CancellationToken cancellation)
    {
        var self = device.Person.ToString();
        var now = device.Options.Clock.GetUtcNow();
        var history = device.History.List(new MessageQuery { Conversation = conversation });
        var request = history.FirstOrDefault(message => message.Sender == self && message.Poll?.ShareWith == circle.Circle
            && message.Poll.ClosesMs > now.ToUnixTimeMilliseconds());
        var messages = history.Where(
            message => message.Sequence < (request?.Sequence ?? ulong.MaxValue) && IsQuotable(message))
            .Take(MessageRules.MaxShared).ToList();
        var allowed = (request?.Poll.Votes ?? []).Where(vote => vote.Option == Polls.Allow).Select(vote => vote.Person);
        var others = messages.Select(message => message.Sender).Where(sender => sender != self).Distinct().ToList();
        var withheld = others.Except(allowed).ToList();
        if (request is null && withheld.Count > 0)
        {
            var draft = CreateRequest(circle, now + ConsentTime);
            return new Sharing(await device.SendAsync(conversation, draft, null, cancellation), Shared: 0, withheld);
        }

        if (others.Count > 0 && withheld.Count == others.Count)
        {
            throw new VivimException(ErrorReason.CircleForbidden.Name, "nobody has allowed your request to share this yet");
        }

        var quotes = messages.Where(message => !withheld.Contains(message.Sender)).Select(Quote).Reverse().ToList();
        return await device.ShareToCircleAsync(quotes, circle, cancellation) with { Withheld = withheld };
    }

    /// <summary>Shares the end of the person's own thread with their assistant.</summary>
    /// <param name="thread">Its messages, oldest first.</param>
    public static Task<Sharing> ShareToCircleAsync(
        this MessageDevice device, IEnumerable<ChatThreadMessage> thread, Roster circle, CancellationToken cancellation)
    {
        var quotes = thread.Where(message => message.Text.Length > 0).Select(message => new SharedMessage
        {
            Author = device.Person.ToString(),
            TimestampMs = message.CreatedMs,
            Text = message.Text,
            Ai = message.Role == ChatAuthor.Person ? ""
                : message.Charge?.Model is { Length: > 0 } model ? model
                : "assistant",
        });
        return device.ShareToCircleAsync([.. quotes], circle, cancellation);
    }

    private static async Task<Sharing> ShareToCircleAsync(
        this MessageDevice device, List<SharedMessage> quotes, Roster circle, CancellationToken cancellation)
    {
        var bytes = 0;
        var latest = quotes.TakeLast(MessageRules.MaxShared).Reverse()
            .TakeWhile(quote => (bytes += quote.CalculateSize()) <= MaxBytes).Reverse().ToList();
        if (latest.Count == 0) throw new VivimException(ErrorReason.CircleForbidden.Name, "there is no text to share");
        var draft = new SocialMessage
        {
            Type = MessageType.Text,
            Content = new MessageContent { Text = "A shared conversation" },
            Shared = { latest },
        };
        var sent = await device.SendAsync(Conversation.OfCircle(circle.Circle), draft, null, cancellation);
        return new Sharing(sent, latest.Count, []);
    }

    /// <summary>A message that expires must not outlive its time in a quote.</summary>
    private static bool IsQuotable(SocialMessage message) =>
        message is { Type: not MessageType.System, Content.Text.Length: > 0, ExpiresMs: 0, Poll: null, Shared.Count: 0 };

    private static SharedMessage Quote(SocialMessage message) => new()
    {
        Author = message.Sender,
        TimestampMs = message.TimestampMs,
        Text = message.Content.Text,
        Ai = message.Content.Ai,
    };

    private static SocialMessage CreateRequest(Roster circle, DateTimeOffset closes) => new()
    {
        Type = MessageType.Text,
        Content = new MessageContent { Text = $"May I share your messages above with the circle “{circle.ShownName()}”?" },
        Poll = new Poll
        {
            Options = { "Allow", "Refuse" },
            ClosesMs = closes.ToUnixTimeMilliseconds(),
            ShareWith = circle.Circle,
        },
    };
}
