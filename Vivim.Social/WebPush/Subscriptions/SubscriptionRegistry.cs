using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Social.WebPush.Subscriptions;

/// <summary>Who asks for pushes.</summary>
/// <param name="Device">The key of the device that calls, or null for the signing key.</param>
/// <param name="Origin">Whose turn the read of the chain takes.</param>
public sealed record Subscriber(Did Person, PublicKey? Device, string Origin);

/// <summary>What the key of a subscription is to its person now.</summary>
internal enum KeyStanding
{
    Removed,
    WithoutMessages,
    WithMessages,
}

/// <summary>The cluster's push subscriptions, as web_push.proto describes them. Thread-safe.</summary>
public sealed class SubscriptionRegistry
{
    private const int MaxEndpointLength = 2_048;
    private const int AuthSize = 16;
    private const int CoordinateSize = 32;

    private readonly TableStore store;
    private readonly IChain chain;
    private readonly TimeProvider clock;

    internal SubscriptionRegistry(TableStore store, IChain chain, IReadOnlyList<PushService> services, TimeProvider clock)
    {
        this.store = store;
        this.chain = chain;
        this.clock = clock;
        Services = services;
    }

    internal IReadOnlyList<PushService> Services { get; }

    /// <summary>Returns the cluster's public key, or nothing if the operator lists no push service.</summary>
    public async Task<GetPushKeyResponse> GetPublicKey(CancellationToken cancellation) => new()
    {
        PublicKey = Services.Count == 0 ? ByteString.Empty : ByteString.CopyFrom((await GetKey(cancellation)).PublicKey),
    };

    /// <summary>Replaces the subscription of a key.</summary>
    /// <param name="site">The name of this node that the browser has called.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or PUSH_SERVICE_REFUSED.</exception>
    public async Task<SetPushSubscriptionResponse> Set(
        Subscriber subscriber, PushSubscription request, string site, CancellationToken cancellation)
    {
        Validate(request);
        var key = await NameKey(subscriber, cancellation);
        var wanted = new Subscription($"{subscriber.Person}", key, request.Endpoint)
        {
            P256dh = request.P256Dh.ToByteArray(),
            Auth = request.Auth.ToByteArray(),
            Site = site,
            Height = chain.State.Height,
        };

        // Browsers repeat the call at each start, which should cost no write.
        if (await store.Read(sql => SubscriptionTable.Find(sql, wanted.Person, key), cancellation) is { } stored
            && stored.Endpoint == wanted.Endpoint)
        {
            if (stored.Auth.Length == 0) return new SetPushSubscriptionResponse { IsGone = true };
            if (stored.Auth.SequenceEqual(wanted.Auth) && stored.P256dh.SequenceEqual(wanted.P256dh)) return new();
        }

        // A device that expires leaves no event, and the chain's limit of devices must bound a person's rows.
        await DropRemoved([wanted.Person], cancellation);
        await store.Write(sql => SubscriptionTable.Write(sql, wanted), cancellation);
        return new SetPushSubscriptionResponse();
    }

    /// <summary>Removes the subscription of a key.</summary>
    public async Task Remove(Subscriber subscriber, CancellationToken cancellation)
    {
        var key = await NameKey(subscriber, cancellation);
        await store.Write(sql => SubscriptionTable.Delete(sql, $"{subscriber.Person}", key), cancellation);
    }

    /// <summary>Reads the key. It is made at first use, since a new one must not come before the import of a backup.</summary>
    internal async Task<VapidKey> GetKey(CancellationToken cancellation) =>
        await store.Read(VapidKey.Find, cancellation) ?? await store.Write(VapidKey.Create, cancellation);

    internal PushService? FindService(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var url) ? Services.FirstOrDefault(one => one.Serves(url)) : null;

    internal Task<bool> HasAny(CancellationToken cancellation) => store.Read(SubscriptionTable.HasAny, cancellation);

    internal async Task<ILookup<string, Subscription>> List(IEnumerable<string> persons, CancellationToken cancellation)
    {
        var rows = await store.Read(sql => SubscriptionTable.List(sql, persons, withGone: false), cancellation);
        return rows.ToLookup(row => row.Person);
    }

    /// <summary>Reads a subscription again. Returns null if it has ended, or its browser has replaced it.</summary>
    internal async Task<Subscription?> Refresh(Subscription known, CancellationToken cancellation)
    {
        var stored = await store.Read(sql => SubscriptionTable.Find(sql, known.Person, known.Key), cancellation);
        return stored is { Auth.Length: > 0 } && stored.Endpoint == known.Endpoint ? stored : null;
    }

    internal Task MarkGone(Subscription subscription, CancellationToken cancellation) =>
        store.Write(sql => SubscriptionTable.MarkGone(sql, subscription), cancellation);

    /// <summary>Deletes the subscriptions of some persons' former keys.</summary>
    internal async Task DropRemoved(IEnumerable<string> persons, CancellationToken cancellation)
    {
        foreach (var row in await store.Read(sql => SubscriptionTable.List(sql, persons, withGone: true), cancellation))
        {
            await CheckKey(row, cancellation);
        }
    }

    /// <summary>Asks the chain about a subscription's key, and deletes the subscription if the key is removed.</summary>
    /// <exception cref="CallRefusedException">NODE_BEHIND.</exception>
    internal async Task<KeyStanding> CheckKey(Subscription subscription, CancellationToken cancellation)
    {
        var (found, height, _) = await chain.Identities.Find(
            WebPushPart.Origin, [Did.Parse(subscription.Person)], prove: false, cancellation);
        if (found[0] is { Record: { } record, Deletion: null } && Name(record.SigningKey) == subscription.Key)
        {
            return KeyStanding.WithMessages;
        }

        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (found[0].Devices.FirstOrDefault(one => Name(one.Key) == subscription.Key && one.IsValidAt(height + 1, nowMs)) is { } device)
        {
            return device.UsesMessages ? KeyStanding.WithMessages : KeyStanding.WithoutMessages;
        }

        if (height >= subscription.Height)
        {
            await store.Write(sql => SubscriptionTable.Delete(sql, subscription.Person, subscription.Key), cancellation);
        }

        return KeyStanding.Removed;
    }

    private static string Name(PublicKey key) => $"{Did.OfKey(key)}";

    private static bool IsPoint(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [VapidKey.UncompressedTag, .. { Length: 2 * CoordinateSize } coordinates]) return false;
        var point = new ECPoint { X = coordinates[..CoordinateSize].ToArray(), Y = coordinates[CoordinateSize..].ToArray() };
        try
        {
            using var key = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = point });
            return true;
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException)
        {
            return false;
        }
    }

    private void Validate(PushSubscription request)
    {
        var text = request.Endpoint;
        if (text.Length > MaxEndpointLength
            || text.AsSpan().ContainsAnyExceptInRange('!', '~')
            || !Uri.TryCreate(text, UriKind.Absolute, out var endpoint)
            || endpoint.Scheme is not ("https" or "http"))
        {
            throw ErrorReason.InvalidArgument.Because($"an endpoint is a URL of at most {MaxEndpointLength} characters");
        }

        if (!IsPoint(request.P256Dh.Span) || request.Auth.Length != AuthSize)
        {
            throw ErrorReason.InvalidArgument.Because($"p256dh is an uncompressed point of P-256, and auth has {AuthSize} bytes");
        }

        if (FindService(text) is null)
        {
            throw ErrorReason.PushServiceRefused.Because(
                $"the operator's setting {PushService.Setting} does not list {endpoint.Scheme}://{endpoint.Authority}");
        }
    }

    private async Task<string> NameKey(Subscriber subscriber, CancellationToken cancellation)
    {
        if (subscriber.Device is { } device) return Name(device);
        var (found, _, _) = await chain.Identities.Find(subscriber.Origin, [subscriber.Person], prove: false, cancellation);
        return found[0].Record is { } record ? Name(record.SigningKey) : throw ErrorReason.NotAPerson.Because();
    }
}
