using System.Net;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>
/// The clients of all addresses of one server. Each learns a public address. Only the first to get an answer
/// allocates, so that a dual-stack server does not cost twice the quota.
/// </summary>
internal sealed class IceServerGroup
{
    private readonly IceServer server;

    /// <param name="createId">Returns an unpredictable number.</param>
    public IceServerGroup(
        IceServer server, IEnumerable<IPEndPoint> addresses, Func<UInt128> createId, Action<IPEndPoint, byte[]> send)
    {
        this.server = server;
        Clients = addresses.ToDictionary(
            address => address,
            address => new IceServerCore(server, createId, bytes => send(address, bytes)) { MayAllocate = IsVacant });
    }

    /// <summary>The clients, by the server's addresses.</summary>
    public IReadOnlyDictionary<IPEndPoint, IceServerCore> Clients { get; }

    /// <summary>Whether one address has served, or all have refused.</summary>
    public bool IsSettled => HasServed || Clients.Values.All(client => client.Refusal is not null);

    /// <summary>Whether one address has served, while another has not answered yet.</summary>
    public bool HasStraggler => HasServed && Clients.Values.Any(client => client is { Mapped: null, Refusal: null });

    /// <summary>Says why no address has served, or returns null.</summary>
    public string? Problem => HasServed
        ? null
        : Clients.Values.Select(client => client.Refusal).OfType<string>().FirstOrDefault($"{server} does not answer");

    private bool HasServed => Clients.Values.Any(client => client.HasServed);

    private bool IsVacant() => !Clients.Values.Any(client => client.MayHoldAllocation);
}
