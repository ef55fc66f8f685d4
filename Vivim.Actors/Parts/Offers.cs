using System.Collections.Concurrent;
using Vivim.Protocol.Errors;

namespace Vivim.Actors.Parts;

/// <summary>
/// The objects that the host and the parts share, looked up by type.
/// Ports open before the node has started, so a caller may arrive before an offer exists. Thread-safe.
/// </summary>
public sealed class Offers
{
    private readonly ConcurrentDictionary<Type, object> offered = new();
    private volatile bool isWithdrawn;

    /// <summary>Registers an offer.</summary>
    /// <exception cref="InvalidOperationException">This type is offered already.</exception>
    public T Add<T>(T offer)
        where T : class => offered.TryAdd(typeof(T), offer) ? offer : throw new InvalidOperationException($"{typeof(T)} is offered twice");

    /// <summary>Returns the offer of this type, or null if there is currently none.</summary>
    public T? Find<T>()
        where T : class => isWithdrawn ? null : (T?)offered.GetValueOrDefault(typeof(T));

    /// <exception cref="CallRefusedException">NOT_READY: the type is not currently offered.</exception>
    public T Require<T>()
        where T : class => Find<T>() ?? throw ErrorReason.NotReady.Because();

    /// <summary>Returns an offer even after <see cref="Withdraw"/>, for a worker that finishes its work while the node stops.</summary>
    /// <exception cref="CallRefusedException">NOT_READY: the type is not offered yet.</exception>
    public T RequireUntilEnd<T>()
        where T : class => (T?)offered.GetValueOrDefault(typeof(T)) ?? throw ErrorReason.NotReady.Because();

    /// <summary>Hides all offers from callers. The host calls this when the node begins to stop.</summary>
    public void Withdraw() => isWithdrawn = true;
}

/// <summary>Gives access to one offer. A service declares a dependency by taking this type in its constructor.</summary>
public sealed class Offered<T>(Offers offers)
    where T : class
{
    /// <exception cref="CallRefusedException">NOT_READY: the node is starting or stopping.</exception>
    public T Value => offers.Require<T>();

    /// <inheritdoc cref="Offers.Find"/>
    public T? Find() => offers.Find<T>();
}
