using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Social.Messaging.Delegates;

/// <summary>One act of an AI in a person's private messages.</summary>
/// <param name="Key">A message key of the person.</param>
/// <param name="Id">The idempotency key.</param>
public sealed record MessengerAct(Did Person, SigningKey Key, string Id);

/// <summary>
/// Writes to circles with a key that this cluster holds, and reads none. Repeating an act with its id has no further
/// effect. Each method refuses by throwing <see cref="Protocol.Errors.CallRefusedException"/>.
/// </summary>
public interface IMessenger
{
    /// <summary>Sends a text that is marked as an AI's, and returns its conversation.</summary>
    /// <param name="recipient">A did:vivim, or "circle:" and a name or an id.</param>
    /// <param name="isPost">Whether a circle's members get it in their feeds.</param>
    Task<string> Send(MessengerAct act, string recipient, string text, bool isPost, CancellationToken cancellation);

    /// <summary>Creates a circle, invites people, and returns its id.</summary>
    /// <param name="terms">The kind, the name and the description.</param>
    Task<string> CreateCircle(
        MessengerAct act, CircleTerms terms, IReadOnlyList<string> invited, CancellationToken cancellation);

    /// <summary>Changes a roster, and returns the circle's id.</summary>
    /// <param name="circle">A name or an id.</param>
    Task<string> ChangeCircle(MessengerAct act, string circle, RosterChange change, CancellationToken cancellation);
}
