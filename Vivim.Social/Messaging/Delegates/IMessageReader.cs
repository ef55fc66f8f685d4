using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;

namespace Vivim.Social.Messaging.Delegates;

/// <summary>An account whose signing key this cluster holds, as an agent's.</summary>
public sealed record MailboxOwner(Reader Reader, SigningKey Key);

/// <summary>The log of a direct conversation.</summary>
/// <param name="Peer">The other person's DID.</param>
/// <param name="Head">The sequence of its last entry.</param>
public sealed record DirectLog(string Circle, string Peer, long Head);

/// <summary>A decrypted message, as it was first sent.</summary>
/// <param name="Text">Its text, and a line for each attachment.</param>
public sealed record DirectMessage(string Id, long Sequence, string Sender, string Text, bool IsByAi);

/// <summary>Some messages of a log, oldest first.</summary>
/// <param name="Through">The sequence up to which the log is read.</param>
public sealed record DirectPage(List<DirectMessage> Messages, long Through, bool HasMore);

/// <summary>
/// Reads the direct messages of the cluster's own accounts. It can read no person's, whose keys stay on their devices.
/// Each method refuses by throwing <see cref="Protocol.Errors.CallRefusedException"/>.
/// </summary>
public interface IMessageReader
{
    /// <summary>Lists the direct conversations, also those that strangers have begun.</summary>
    Task<List<DirectLog>> ListLogs(MailboxOwner owner, CancellationToken cancellation);

    /// <summary>Reads a page of both sides' messages, without the deleted and the expired ones.</summary>
    /// <param name="after">A sequence, which need not be an entry's.</param>
    Task<DirectPage> Read(MailboxOwner owner, DirectLog log, long after, CancellationToken cancellation);
}
