using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Keys;

/// <summary>Finds whom the user means: a key by its name, or anybody by a DID.</summary>
public sealed class People(KeyStore keys)
{
    /// <summary>The DID as far as it is known without a node. A key's name gives its did:key.</summary>
    /// <exception cref="CommandFailedException">Neither a DID nor the name of a key.</exception>
    public Did Find(string who)
    {
        if (who.StartsWith("did:", StringComparison.Ordinal))
            return Did.TryParse(who, out var did) ? did : throw new CommandFailedException(
                "BAD_DID", $"'{who}' is not a did:key (Ed25519) or did:vivim; check it for a missing or changed letter");
        if (!KeyStore.IsName(who)) throw new CommandFailedException("BAD_WHO", $"'{who}' is neither a key name nor a DID");
        if (!keys.Contains(who))
            throw new CommandFailedException("KEY_NOT_FOUND", $"there is no key named '{who}'; list yours with: vivim key list");
        using var key = keys.Open(who);
        return Did.OfKey(key.PublicKey);
    }

    /// <summary>The did:vivim that the user means. A <see cref="ShortDid"/> is enough.</summary>
    /// <exception cref="CommandFailedException">Nobody registered the key, or see <see cref="Find"/>.</exception>
    public async Task<Did> ResolveAsync(string who, VivimClient client, CancellationToken cancellationToken) =>
        await ResolveAsync(await FindAsync(who, client, cancellationToken), client, cancellationToken);

    /// <summary>As <see cref="Find"/>, but it asks the node for the rest of a <see cref="ShortDid"/>.</summary>
    public async Task<Did> FindAsync(string who, VivimClient client, CancellationToken cancellationToken)
    {
        if (keys.Contains(who) || ShortDid.Parse(who) is not { } prefix) return Find(who);
        return await client.CompleteDidAsync(prefix, cancellationToken)
            ?? throw new CommandFailedException("NOT_REGISTERED", $"no DID on this chain begins with {who}");
    }

    /// <summary>
    /// The did:vivim of any DID. For a key, the key store knows it even after the key was replaced.
    /// The node is asked for a key that came from another machine, or was last used on another chain.
    /// </summary>
    /// <exception cref="CommandFailedException">Nobody registered the key.</exception>
    public async Task<Did> ResolveAsync(Did did, VivimClient client, CancellationToken cancellationToken)
    {
        if (did.Method == DidMethod.Vivim) return did;
        if (keys.IdentityOf(did.Key) is { } known && (await client.GetIdentityAsync(known, cancellationToken)).Found) return known;
        var identity = await client.GetIdentityAsync(did, cancellationToken);
        return identity.Found ? Did.Parse(identity.Did) : throw NotRegistered(did);
    }

    /// <summary>The failure for a DID that the chain does not know.</summary>
    public static CommandFailedException NotRegistered(Did did) =>
        new("NOT_REGISTERED", $"{did} is not registered on this chain; its owner does so with: vivim id register");
}
