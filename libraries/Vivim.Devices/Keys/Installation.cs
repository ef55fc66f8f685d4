using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Mls;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Keys;

/// <summary>One store's own secrets: the signature key of its leaves, its key packages and the archive's keys.</summary>
internal sealed class Installation
{
    private const string RecordName = "installation";

    private static readonly TimeSpan RotateAfter = TimeSpan.FromDays(7);
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(365);

    /// <summary>How long a replaced package still opens welcomes, which another operator may deliver late.</summary>
    private static readonly TimeSpan KeepReplaced = TimeSpan.FromDays(30);

    /// <summary>An operator keeps the packages of the installations that show that they are in use.</summary>
    private static readonly TimeSpan RepublishAfter = TimeSpan.FromHours(1);

    private readonly DeviceStore store;
    private readonly Did person;
    private readonly SigningKey key;
    private readonly string chainId;
    private readonly TimeProvider clock;
    private readonly InstallationState state;
    private OpeningKey? ownOpeningKey;
    private bool hasPublished;

    public Installation(DeviceStore store, Did person, SigningKey key, string chainId, TimeProvider clock)
    {
        this.store = store;
        this.person = person;
        this.key = key;
        this.chainId = chainId;
        this.clock = clock;
        state = store.ReadRecord(RecordName, InstallationState.Parser);
        if (state.Seed.IsEmpty) Renew();
        else Id = DeriveId();
    }

    /// <summary>The public signature key of its leaves.</summary>
    public ByteString Id { get; private set; } = ByteString.Empty;

    public long CreatedMs => state.CreatedMs;

    /// <summary>Of the last entry that this store has signed.</summary>
    public ulong Counter => state.Counter;

    public IReadOnlyList<ByteString> ArchiveKeys => state.ArchiveKeys;

    public bool HasNewKeys => state.HasNewKeys;

    /// <summary>A former key or a recovery key that the user has handed over for this operation.</summary>
    public SigningKey? BorrowedKey { get; set; }

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Reads a store's archive keys, without making it an installation.</summary>
    public static IReadOnlyList<ByteString> ReadArchiveKeys(DeviceStore store) =>
        store.ReadRecord(RecordName, InstallationState.Parser).ArchiveKeys;

    public LeafIdentity CreateIdentity() =>
        new(LeafCredential.Issue(person, key, Id.Span, chainId), state.Seed.ToByteArray());

    /// <summary>Newest first, and also those of an identity that <see cref="Renew"/> has replaced.</summary>
    public IEnumerable<KeyPackageSecrets> ListPackages() =>
        state.Packages.Select(package => KeyPackageSecrets.Deserialize(package.Secrets.Span));

    public IEnumerable<OpeningKey> ListOpeningKeys()
    {
        // Each notice needs it, and converting a key costs more than opening a box.
        yield return ownOpeningKey ??= ToOpeningKey(key);
        if (BorrowedKey is not null) yield return ToOpeningKey(BorrowedKey);
        foreach (var package in ListPackages())
        {
            yield return new OpeningKey(package.KeyPackage.InitKey, package.InitPrivateKey);
        }
    }

    /// <summary>Becomes another installation, because a copy of this store has written in its name.</summary>
    public void Renew()
    {
        state.Seed = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(SigningKey.SeedSize));
        state.CreatedMs = NowMs;
        Id = DeriveId();
        AddPackage();
    }

    public ulong TakeCounter()
    {
        state.Counter++;
        Stage();
        return state.Counter;
    }

    public void AddArchiveKeys(IEnumerable<ByteString> keys)
    {
        var added = keys.Except(state.ArchiveKeys).ToList();
        if (added.Count == 0) return;
        state.ArchiveKeys.AddRange(added);
        state.HasNewKeys = true;
        Stage();
    }

    /// <summary>Notes that the archive has been tried with all known keys.</summary>
    public void ClearNewKeys()
    {
        state.HasNewKeys = false;
        Stage();
    }

    /// <summary>Makes sure that the operator has a recent key package. Its secrets are durable before it leaves.</summary>
    /// <param name="isForced">Whether the operator may have lost it.</param>
    public async Task PublishAsync(IMessagingClient service, string home, bool isForced, CancellationToken cancellation)
    {
        if (NowMs - state.Packages[0].CreatedMs > RotateAfter.TotalMilliseconds) AddPackage();
        if (state.PublishedAt == home && !isForced) return;
        store.Commit();
        var package = ByteString.CopyFrom(ListPackages().First().KeyPackage.Encode());
        await service.PublishKeyPackageAsync(
            new PublishKeyPackageRequest { Installation = Id, KeyPackage = package }, cancellation);
        hasPublished = true;
        state.PublishedAt = home;
        Stage();
        store.Commit();
    }

    /// <summary>Publishes the package at an operator that may have lost it, unless this operation has just done so.</summary>
    public Task PublishAgainAsync(IMessagingClient service, string home, CancellationToken cancellation) =>
        PublishAsync(service, home, isForced: !hasPublished, cancellation);

    /// <summary>Publishes the package again, once for each opening of the store and then hourly.</summary>
    public async Task ShowUseAsync(
        IMessagingClient service, string home, ByteString opening, CancellationToken cancellation)
    {
        var isDue = state.PublishedBy != opening || Math.Abs(NowMs - state.PublishedMs) > RepublishAfter.TotalMilliseconds;
        try
        {
            await PublishAsync(service, home, isForced: isDue, cancellation);
        }
        catch (VivimException e) when (state.PublishedAt == home && e.Reason != VivimException.Unreachable)
        {
            // An operator that cannot write has the package already, and may still serve reads.
            return;
        }

        if (!isDue) return;
        state.PublishedBy = opening;
        state.PublishedMs = NowMs;
        Stage();
    }

    /// <summary>Erases old packages. Call it only after all logs are read.</summary>
    public void Prune()
    {
        while (state.Packages is [.., var successor, _] && NowMs - successor.CreatedMs > KeepReplaced.TotalMilliseconds)
        {
            state.Packages.RemoveAt(state.Packages.Count - 1);
            Stage();
        }
    }

    private static OpeningKey ToOpeningKey(SigningKey key) =>
        new(EdwardsKeys.ToX25519PublicKey(key.PublicKey.Bytes), key.DeriveAgreementKey());

    private void AddPackage()
    {
        var now = clock.GetUtcNow();
        // Other devices' clocks may be behind.
        var secrets = KeyPackageSecrets.Create(CreateIdentity(), now.AddDays(-1), now + Lifetime);
        state.Packages.Insert(
            0, new PackageState { Secrets = ByteString.CopyFrom(secrets.Serialize()), CreatedMs = NowMs });
        state.PublishedAt = "";
        Stage();
    }

    private ByteString DeriveId()
    {
        using var leafKey = new SigningKey(state.Seed.Span);
        return ByteString.CopyFrom(leafKey.PublicKey.Bytes);
    }

    private void Stage() => store.StageRecord(RecordName, state);
}
