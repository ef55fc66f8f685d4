using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Keys;

/// <summary>Somebody whom the user has named.</summary>
/// <param name="IsGuess">
/// Whether an impostor could have been found: by a profile's name, or by few letters of a DID.
/// </param>
/// <param name="Name">The profile's name, if that was searched.</param>
public sealed record FoundPerson(Did Did, bool IsGuess = false, string Name = "");

/// <summary>Finds whom the user means: a key by its name, or anybody by a DID, its start, a domain or a profile's name.</summary>
public sealed class People(KeyStore keys)
{
    private const int MaxSearched = 50;
    private const int MaxListed = 5;

    /// <summary>Nobody can forge a DID that begins with so many given characters.</summary>
    private static readonly int SafeLength = ShortDid.Scheme.Length + ShortDid.Length;

    /// <summary>The DID as far as it is known without a node. A key's name gives its did:key.</summary>
    /// <exception cref="CommandFailedException">Neither a DID nor the name of a key.</exception>
    public Did Find(string who)
    {
        if (CleanDid(who) is { } text)
        {
            return Did.TryParse(text, out var did) ? did : throw new CommandFailedException(
                "BAD_DID", $"'{who}' is not a did:key (Ed25519) or did:vivim; check it for a missing or changed letter");
        }

        if (!KeyStore.IsName(who)) throw new CommandFailedException("BAD_WHO", $"'{who}' is neither a key name nor a DID");
        if (!keys.Contains(who))
            throw new CommandFailedException("KEY_NOT_FOUND", $"there is no key named '{who}'; list yours with: vivim key list");
        using var key = keys.Open(who);
        return Did.OfKey(key.PublicKey);
    }

    /// <summary>As <see cref="Find"/>, but it asks the node for the rest of a DID, a domain, and a profile's name.</summary>
    /// <exception cref="CommandFailedException">Nobody is found, or several are.</exception>
    public async Task<FoundPerson> FindAsync(string who, VivimClient client, CancellationToken cancellationToken)
    {
        if (keys.Contains(who) || PastedText.IsBlank(who)) return new FoundPerson(Find(who));

        var text = CleanDid(who) ?? PastedText.CleanCode(who);
        var isDid = CleanDid(who) is not null || text.Length >= ShortDid.Length;
        if (isDid && ShortDid.FindStart(text) is { } start) return await CompleteAsync(start, client, cancellationToken);
        if (CleanDid(who) is not null) return new FoundPerson(Find(who));

        var name = PastedText.Trim(who).TrimStart('@');
        var domain = DomainName.Parse(name);
        if (domain is not null && await FindByDomainAsync(domain, client, cancellationToken) is { } owner) return owner;
        var others = domain is null ? "and no profile" : "no verified domain and no profile";
        return await FindByNameAsync(name, client, cancellationToken)
            ?? throw new CommandFailedException(
                KeyStore.IsName(who) ? "KEY_NOT_FOUND" : "BAD_WHO",
                $"there is no key named '{who}', {others}; list yours with: vivim key list, or search with: vivim people NAME");
    }

    /// <summary>
    /// The did:vivim of any DID. For a key, the key store knows it even after the key was replaced.
    /// The node is asked for a key that came from another machine, or was last used on another chain.
    /// </summary>
    /// <exception cref="CommandFailedException">Nobody registered the key.</exception>
    public async Task<Did> ResolveAsync(Did did, VivimClient client, CancellationToken cancellationToken) =>
        await TryResolveAsync(did, client, cancellationToken) ?? throw NotRegistered(did);

    /// <summary>As <see cref="ResolveAsync"/>, but null for a key that nobody has registered.</summary>
    public async Task<Did?> TryResolveAsync(Did did, VivimClient client, CancellationToken cancellationToken)
    {
        if (did.Method == DidMethod.Vivim) return did;
        if (keys.IdentityOf(did.Key) is { } known && (await client.GetIdentityAsync(known, cancellationToken)).Found) return known;
        var identity = await client.GetIdentityAsync(did, cancellationToken);
        return identity.Found ? Did.Parse(identity.Did) : null;
    }

    /// <summary>The failure for a DID that the chain does not know.</summary>
    public static CommandFailedException NotRegistered(Did did) =>
        new("NOT_REGISTERED", $"{did} is not registered on this chain; its owner does so with: vivim id register");

    /// <summary>
    /// Recovers a pasted DID, which may also be a mention. Returns null if the text does not begin as one.
    /// </summary>
    internal static string? CleanDid(string who)
    {
        const string Scheme = "did:";
        var text = PastedText.CleanCode(who).TrimStart('@').TrimEnd('…');
        if (!text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return null;
        // The letters of a did:key differ by case, and those of a did:vivim do not.
        return text.StartsWith(ShortDid.Scheme, StringComparison.OrdinalIgnoreCase)
            ? text.ToLowerInvariant()
            : Scheme + text[Scheme.Length..];
    }

    private static async Task<FoundPerson> CompleteAsync(
        string start, VivimClient client, CancellationToken cancellationToken)
    {
        if (Did.TryParse(start, out var whole)) return new FoundPerson(whole);
        var isGuess = start.Length < SafeLength;
        List<Did> found = [];
        if (isGuess)
        {
            var ids = await client.CompleteIdAsync(V1.IdKind.Person, ShortDid.ToHex(start), cancellationToken);
            found.AddRange(ids.Select(id => new Did(DidMethod.Vivim, id)));
        }
        else if (await client.CompleteDidAsync(ShortDid.Parse(start[..SafeLength]), cancellationToken) is { } did)
        {
            found.Add(did);
        }

        return found.FindAll(one => one.ToString().StartsWith(start, StringComparison.Ordinal)) switch
        {
            [var only] => new FoundPerson(only, isGuess),
            [] => throw new CommandFailedException("NOT_REGISTERED", $"no DID on this chain begins with {start}"),
            var several => throw new CommandFailedException(
                "WHO_AMBIGUOUS", $"several DIDs begin with {start}: {string.Join(", ", several)}"),
        };
    }

    /// <summary>Unlike a profile's name, a verified domain is no guess: only its owner can have it.</summary>
    private static async Task<FoundPerson?> FindByDomainAsync(
        string domain, VivimClient client, CancellationToken cancellationToken)
    {
        try
        {
            var found = await client.ResolveDomainAsync(domain, cancellationToken);
            return Did.TryParse(found.Did, out var did) ? new FoundPerson(did) : null;
        }
        catch (VivimException e) when (e.Reason == ErrorReason.DomainNotVerified.Name)
        {
            return null;
        }
    }

    /// <summary>A whole name comes before a name that only has the given words, such as a first name.</summary>
    private static async Task<FoundPerson?> FindByNameAsync(
        string name, VivimClient client, CancellationToken cancellationToken)
    {
        var folded = UnicodeText.FoldCase(name);
        var words = folded.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0) return null;
        List<V1.PersonProfile> similar = [.. await client.People().SearchAsync(name, MaxSearched, cancellationToken)];
        var matches = similar.FindAll(profile => UnicodeText.FoldCase(profile.Name) == folded);
        if (matches.Count == 0)
        {
            matches = similar.FindAll(profile => !words.Except(UnicodeText.FoldCase(profile.Name).Split(' ')).Any());
        }

        if (matches is [var only] && Did.TryParse(only.Did, out var did))
        {
            return new FoundPerson(did, IsGuess: true, only.Name);
        }

        if (similar.Count == 0) return null;

        var candidates = matches.Count > 0 ? matches : similar;
        var listed = string.Join(", ", candidates.Take(MaxListed).Select(one => ShortDid.Label(one.Did, one.Name)));
        throw matches.Count > 0
            ? new CommandFailedException("WHO_AMBIGUOUS", $"several people are called '{name}', so give a DID: {listed}")
            : new CommandFailedException(
                "KEY_NOT_FOUND", $"there is no key named '{name}', and no profile; similar: {listed}");
    }
}
