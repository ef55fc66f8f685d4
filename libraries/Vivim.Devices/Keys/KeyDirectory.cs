using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Mls;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Keys;

/// <summary>A verified key package of one installation.</summary>
/// <param name="Key">The key of the chain that vouches for it.</param>
internal sealed record Installed(KeyPackage Package, PublicKey Key)
{
    public ByteString Id { get; } = ByteString.CopyFrom(Package.SignatureKey);
}

/// <summary>To whom a message for one person is encrypted.</summary>
/// <param name="Installations">Newest first.</param>
/// <param name="IsUnknown">The person's operator has not answered.</param>
internal sealed record Addressee(
    string Person, IReadOnlyList<PublicKey> Keys, IReadOnlyList<Installed> Installations, bool IsUnknown)
{
    /// <summary>The keys to seal a box to. It leaves out an AI's, since an operator may hold those.</summary>
    public required IReadOnlyList<PublicKey> SealingKeys { get; init; }
}

/// <summary>The members of a circle as one read has shown them.</summary>
/// <param name="Condition">Lets the node confirm that nothing has changed since. Null if it cannot.</param>
internal sealed record MemberKeys(List<Addressee> Members, KeysCondition? Condition);

/// <summary>Fetches key packages, and keeps only those that a current key of the chain vouches for.</summary>
internal sealed class KeyDirectory(IMessagingClient service, ChainKeys chain, string chainId, TimeProvider clock)
{
    private const int BatchSize = 50;

    /// <summary>Returns the X25519 form of a key of the chain, or null if the key is no point of the curve.</summary>
    public static byte[]? Convert(PublicKey key)
    {
        try
        {
            return EdwardsKeys.ToX25519PublicKey(key.Bytes);
        }
        catch (MlsException)
        {
            return null;
        }
    }

    /// <summary>Returns null unless a package is valid now, and one of the person's keys vouches for it.</summary>
    public static Installed? Verify(
        string person, IReadOnlyList<PublicKey> keys, ByteString bytes, string chainId, DateTimeOffset now)
    {
        try
        {
            var package = KeyPackage.Decode(bytes.Span);
            package.Validate(now);
            return LeafCredential.Verify(package.Identity, package.SignatureKey, chainId) is { } credential
                && credential.Person == person
                && keys.Contains(credential.Key)
                    ? new Installed(package, credential.Key)
                    : null;
        }
        catch (MlsException)
        {
            return null;
        }
    }

    /// <summary>Reads the persons' keys and packages as they are now.</summary>
    public async Task<List<Addressee>> LoadAsync(IReadOnlyList<string> persons, CancellationToken cancellation) =>
        (await LoadMembersAsync(persons, cancellation)).Members;

    /// <inheritdoc cref="LoadAsync"/>
    public async Task<MemberKeys> LoadMembersAsync(IReadOnlyList<string> persons, CancellationToken cancellation)
    {
        List<Addressee> found = [];
        KeysCondition? condition = null;
        foreach (var batch in persons.Chunk(BatchSize))
        {
            var answer = await service.ListKeyPackagesAsync(
                new ListKeyPackagesRequest { Persons = { batch } }, cancellation);
            // After the version, so that the keys are at least as new. A key without a proof would stay left out.
            await chain.LoadAsync(batch, cancellation);
            if (batch.Length == persons.Count && !answer.Version.IsEmpty && batch.All(person => chain[person].Unproven.Count == 0))
            {
                condition = new KeysCondition { Persons = { batch }, Version = answer.Version };
            }

            foreach (var (i, person) in batch.Index())
            {
                var listed = answer.Persons.ElementAtOrDefault(i) ?? new PersonKeyPackages { IsUnknown = true };
                List<PublicKey> keys = [.. chain[person].Keys.Keys];
                var installations = listed.KeyPackages
                    .Select(bytes => Verify(person, keys, bytes, chainId, clock.GetUtcNow()))
                    .OfType<Installed>();
                var distinct = installations.DistinctBy(one => one.Id).ToList();
                var sealingKeys = keys.FindAll(key => !chain[person].Keys[key].IsAgent);
                found.Add(new Addressee(person, keys, distinct, listed.IsUnknown) { SealingKeys = sealingKeys });
            }
        }

        return new MemberKeys(found, condition);
    }
}
