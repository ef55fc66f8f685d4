using System.Net;
using System.Security.Cryptography;
using System.Text;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>A STUN or TURN server that is reached over UDP.</summary>
/// <param name="Host">A name or an IP address.</param>
/// <param name="Username">Null for a server that is only asked for the socket's public address.</param>
public sealed record IceServer(string Host, int Port, string? Username = null, string? Password = null)
{
    /// <summary>Leaves the credential out.</summary>
    public override string ToString() => $"the {(Username is null ? "STUN" : "TURN")} server {Host}, UDP port {Port},";
}

/// <summary>
/// The client of one address of a server. It learns the socket's public address. With a credential, it also holds an
/// allocation and its permissions (RFC 8656). One request is under way at a time. A deterministic core.
/// </summary>
/// <param name="createId">Returns an unpredictable number.</param>
internal sealed class IceServerCore(IceServer server, Func<UInt128> createId, Action<byte[]> send)
{
    private const int Unauthorized = 401;
    private const int StaleNonce = 438;
    private const int MaxChallenges = 3;
    private const int MaxTransmissions = 7;
    private const uint UdpTransport = 17 << 24;
    private const uint LifetimeSeconds = 600;

    /// <summary>The pause after a request. It doubles with each repetition (RFC 8489, section 6.2.1).</summary>
    private static readonly TimeSpan FirstRetryInterval = TimeSpan.FromMilliseconds(400);

    /// <summary>A permission lasts five minutes.</summary>
    private static readonly TimeSpan PermissionInterval = TimeSpan.FromMinutes(2);

    private readonly Dictionary<IPAddress, TimeSpan> permissionsDue = [];
    private Challenge? challenge;
    private int challenges;
    private StunMessage? request;
    private int transmissions;
    private TimeSpan nextRetry;
    private TimeSpan refreshDue;
    private bool hasGivenUp;
    private bool isReleased;

    /// <summary>Says whether to ask for an allocation now. Another address of the server may have one.</summary>
    public Func<bool> MayAllocate { get; init; } = () => true;

    /// <summary>The socket's address as the server sees it, or null.</summary>
    public IPEndPoint? Mapped { get; private set; }

    /// <summary>The address at which the server relays for the socket, or null.</summary>
    public IPEndPoint? Relayed { get; private set; }

    /// <summary>Whether the server has given what it was asked for.</summary>
    public bool HasServed => Refusal is null && (server.Username is null ? Mapped : Relayed) is not null;

    /// <summary>Whether the server has an allocation for the socket, or has been asked for one.</summary>
    public bool MayHoldAllocation => Relayed is not null || request?.Method == StunMethod.Allocate;

    /// <summary>Why the server has refused a request, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>
    /// Wraps a datagram for the server to pass on. It needs no signature, since the permission had one.
    /// </summary>
    public static byte[] Wrap(IPEndPoint peer, ReadOnlySpan<byte> datagram, UInt128 id) => StunCodec.Encode(
        new StunMessage(StunMethod.Send, StunClass.Indication, id)
            .Add(StunAttribute.XorPeerAddress, peer)
            .Add(StunAttribute.Data, datagram.ToArray()));

    /// <summary>Has the server pass on what comes from an address, from now on.</summary>
    public void Permit(IPAddress peer)
    {
        if (peer.AddressFamily == Relayed?.Address.AddressFamily) permissionsDue.TryAdd(peer, TimeSpan.Zero);
    }

    /// <summary>Sends the next request, or repeats the last. It gives up after seven tries.</summary>
    public void Tick(TimeSpan now)
    {
        if (request is not null && now < nextRetry) return;
        if (request is null)
        {
            request = CreateNextRequest(now);
            transmissions = 0;
        }

        if (transmissions == MaxTransmissions) GiveUp();
        if (request is null) return;
        nextRetry = now + (FirstRetryInterval * (1 << transmissions));
        transmissions++;
        send(StunCodec.Encode(request, challenge?.Key));
    }

    /// <summary>Takes the server's answer to the request under way.</summary>
    public void Receive(StunMessage answer, TimeSpan now)
    {
        if (request is not { } asked || answer.Id != asked.Id) return;
        if (answer.Class is not (StunClass.Success or StunClass.Error)) return;
        if (answer.Class == StunClass.Success && challenge is not null && !answer.IsSignedWith(challenge.Key)) return;
        request = null;
        if (!TryAcceptChallenge(answer)) Complete(asked, answer, now);
        Tick(now);
    }

    /// <summary>Makes the next request the last one, which gives the allocation back.</summary>
    public void Release()
    {
        if (isReleased) return;
        isReleased = true;
        nextRetry = TimeSpan.Zero;
        // Only the answer to an Allocate tells whether there is something to give back.
        if (request?.Method != StunMethod.Allocate) request = null;
    }

    private void GiveUp()
    {
        request = null;
        hasGivenUp = true;
        if (isReleased) Relayed = null;
    }

    private StunMessage? CreateNextRequest(TimeSpan now)
    {
        if (isReleased)
        {
            return Relayed is null ? null : CreateRequest(StunMethod.Refresh).Add(StunAttribute.Lifetime, 0);
        }

        if (Refusal is not null || hasGivenUp) return null;
        if (Mapped is null) return CreateRequest(StunMethod.Binding);
        if (server.Username is null) return null;
        if (Relayed is null)
        {
            if (!MayAllocate()) return null;
            return CreateRequest(StunMethod.Allocate)
                .Add(StunAttribute.RequestedTransport, UdpTransport)
                .Add(StunAttribute.Lifetime, LifetimeSeconds);
        }

        if (now >= refreshDue) return CreateRequest(StunMethod.Refresh).Add(StunAttribute.Lifetime, LifetimeSeconds);

        // One address each, because the server refuses a whole request if it forbids one of them.
        foreach (var (peer, due) in permissionsDue)
        {
            if (now < due) continue;
            return CreateRequest(StunMethod.CreatePermission)
                .Add(StunAttribute.XorPeerAddress, new IPEndPoint(peer, 0));
        }

        return null;
    }

    private StunMessage CreateRequest(StunMethod method)
    {
        var message = new StunMessage(method, StunClass.Request, createId());
        if (challenge is null || server.Username is null) return message;
        return message.Add(StunAttribute.Username, server.Username)
            .Add(StunAttribute.Realm, challenge.Realm)
            .Add(StunAttribute.Nonce, challenge.Nonce);
    }

    /// <returns>Whether the request is to be made again, with the server's new nonce.</returns>
    private bool TryAcceptChallenge(StunMessage answer)
    {
        if (answer.ErrorCode is not (Unauthorized or StaleNonce) || server.Username is null) return false;
        if (answer.Find(StunAttribute.Nonce) is not { } nonce || challenges == MaxChallenges) return false;
        if ((answer.FindText(StunAttribute.Realm) ?? challenge?.Realm) is not { } realm) return false;
        challenges++;
#pragma warning disable CA5351 // The key of STUN's long-term credentials, which only names the HMAC's secret.
        var key = MD5.HashData(Encoding.UTF8.GetBytes($"{server.Username}:{realm}:{server.Password}"));
#pragma warning restore CA5351
        challenge = new Challenge(realm, nonce, key);
        return true;
    }

    private void Complete(StunMessage asked, StunMessage answer, TimeSpan now)
    {
        challenges = 0;
        if (asked.FindAddress(StunAttribute.XorPeerAddress) is { } peer)
        {
            // A forbidden peer costs only its own paths.
            permissionsDue[peer.Address] = now + PermissionInterval;
            return;
        }

        if (asked.FindNumber(StunAttribute.Lifetime) == 0)
        {
            Relayed = null;
            return;
        }

        if (answer.Class == StunClass.Error)
        {
            Refusal = $"{server} {DescribeError(answer.ErrorCode)}";
            return;
        }

        if (asked.Method == StunMethod.Binding) Mapped = answer.FindAddress(StunAttribute.XorMappedAddress);
        if (asked.Method == StunMethod.Allocate) Relayed = answer.FindAddress(StunAttribute.XorRelayedAddress);
        if ((asked.Method == StunMethod.Binding ? Mapped : Relayed) is null) Refusal = $"{server} names no address";
        var lifetime = Math.Clamp(answer.FindNumber(StunAttribute.Lifetime) ?? LifetimeSeconds, 2, LifetimeSeconds);
        refreshDue = now + TimeSpan.FromSeconds(lifetime / 2);
    }

    private static string DescribeError(int code) => code switch
    {
        Unauthorized => "refuses the credential: compare its secret and its clock with this node's",
        486 => "says that this node's quota is used up",
        508 => "has no free port",
        _ => $"answers with the error {code}",
    };

    private sealed record Challenge(string Realm, byte[] Nonce, byte[] Key);
}
