using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>A decrypted message whose sender is verified, as it stood when it was read.</summary>
public sealed class Message
{
    internal Message(SocialMessage details) => Details = details;

    /// <summary>Its id, 64 hexadecimal digits. It is the same on all devices.</summary>
    public string Id => Details.Id;

    /// <summary>Who has written it.</summary>
    public Did Sender => Did.Parse(Details.Sender);

    /// <summary>The other person's DID, or the <see cref="Circle.Conversation"/> of a circle.</summary>
    public string Conversation => Details.Conversation;

    /// <summary>Its text after all edits. It is empty if the message has only files.</summary>
    public string Text => Details.Content.Text;

    /// <summary>When it was written, by its sender's clock.</summary>
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(Details.TimestampMs);

    /// <summary>All its fields, such as its attachments, reactions, thread, expiry and delivery.</summary>
    public SocialMessage Details { get; }
}

/// <summary>The outcome of sending a message.</summary>
public sealed class SendResult
{
    internal SendResult(string? id, DeliveryState state, string? failure = null)
    {
        Id = id;
        State = state;
        Failure = failure;
    }

    /// <summary>The message's id. It is null if a reply was refused before it entered the outbox.</summary>
    public string? Id { get; }

    /// <summary>How far it has come. A waiting message leaves the outbox at a later synchronisation.</summary>
    public DeliveryState State { get; }

    /// <summary>Why it has failed, or null.</summary>
    public string? Failure { get; }

    /// <summary>Returns null if the message has expired or is withdrawn.</summary>
    internal static SendResult? Read(MessageHistory history, string id) => history.Find(id) is [{ Delivery: var delivery }]
        ? new SendResult(id, delivery.State, delivery.State == DeliveryState.Failed ? delivery.Failure : null)
        : null;
}
