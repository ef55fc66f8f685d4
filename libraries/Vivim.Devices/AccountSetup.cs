using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Devices.Store;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>The steps that open an <see cref="Account"/>. Each finds out whether an earlier run has taken it.</summary>
internal sealed class AccountSetup(AccountOptions options, VivimClient client, SigningKey key)
{
    /// <summary>How long to wait for the registration of an earlier run, which may still be in the pool.</summary>
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromMinutes(1);

    private Did KeyDid => Did.OfKey(key.PublicKey);

    private string KeyFolder => Path.Combine(options.Folder, $"{key.PublicKey}");

    /// <exception cref="ArgumentException">An option cannot work.</exception>
    public static void Validate(AccountOptions options)
    {
        var problem = options switch
        {
            _ when string.IsNullOrWhiteSpace(options.Folder) => "Folder is empty",
            { Node: not { IsAbsoluteUri: true, Scheme: "http" or "https" } } =>
                $"Node is '{options.Node}', and must be an address such as {VivimClient.DefaultNode.OriginalString}",
            { Name: { } name } when string.IsNullOrWhiteSpace(name) => "Name is empty",
            { Ai: { } ai } when string.IsNullOrWhiteSpace(ai) => "Ai is empty",
            _ => null,
        };
        if (problem is not null) throw new ArgumentException(problem, nameof(options));
    }

    /// <summary>Reads the folder's key, or makes it. It is durable before anything depends on it.</summary>
    public static async Task<SigningKey> OpenKeyAsync(string folder, CancellationToken cancellation)
    {
        var path = Path.GetFullPath(Path.Combine(folder, "key"));
        StoreFile.CreateFolder(path);
        using var turn = await StoreFile.LockAsync(path, cancellation);
        if (!File.Exists(path))
        {
            // A new key would silently be another person.
            if (Directory.EnumerateDirectories(folder).Any(store => CircleFields.IsId(Path.GetFileName(store))))
            {
                throw new IOException($"{path} is missing, but its folder holds messages: put the key back, or set Key");
            }

            using var made = SigningKey.Generate();
            made.WriteTo(path);
        }

        return SigningKey.ReadFrom(path);
    }

    /// <summary>Checks the node's genesis, registers the key if it is new, and opens its store.</summary>
    public async Task<MessageDevice> OpenDeviceAsync(Action onArchiveDeferred, CancellationToken cancellation)
    {
        var genesis = await client.GetGenesisAsync(cancellation);
        if (options.GenesisHash is { } expected && expected != genesis.Hash)
        {
            throw new VivimException("GENESIS_CHANGED", $"the node has the genesis {genesis.Hash}, and not {expected}");
        }

        var folder = new StoreFolder(KeyFolder);
        var wasOpened = folder.RequirePinned(genesis);
        var person = await FindPersonAsync(cancellation);
        // A key that its person has removed must not become another person.
        if (person is null && wasOpened)
        {
            throw new VivimException(
                ErrorReason.SignerNotAuthorized.Name,
                $"the key {KeyDid} no longer signs for anybody: it was replaced or removed, or the node is behind");
        }

        person ??= await RegisterAsync(cancellation);
        await new UncollectedCode(KeyFolder).HandOverAsync(person.Value, options, cancellation);
        if (options.Invitation is { } invitation) await client.Residents(key).MoveInAsync(invitation, cancellation);
        var device = new DeviceOptions(client, key, person.Value, genesis) { Logger = options.Logger, OnArchiveDeferred = onArchiveDeferred };
        return await folder.OpenAsync(device, options.OnWarning, cancellation);
    }

    /// <summary>Begins the inbox, and synchronises. From then on, senders encrypt to this device.</summary>
    public async Task OpenMailboxAsync(MessageDevice device, CancellationToken cancellation)
    {
        await Inbox.BeginAsync(device, cancellation);
        try
        {
            var report = await device.SyncAsync(MailboxClaim.IfMissing, cancellation);
            report.Warnings.ForEach(options.OnWarning);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.NotAResident.Name)
        {
            throw new VivimException(
                e.Reason, $"{e.Message}; set AccountOptions.Invitation, or ask the operator to add {device.Person}", e);
        }
    }

    /// <summary>Gives a person without a profile their name. A refusal only causes a warning, since messages need none.</summary>
    public async Task TrySetNameAsync(Person person, CancellationToken cancellation)
    {
        if (options.Name is null) return;
        try
        {
            var profiles = await client.People().GetProfilesAsync([person.Did], cancellation);
            if (profiles is not [{ Name: "", About: "", Picture: "", IsMissing: false }]) return;
            await person.SetProfileAsync(new Draft(options.Name) { IsAgent = options.IsAgent }, cancellation);
        }
        catch (VivimException e)
        {
            options.OnWarning($"the name is not set: {e.Message}");
        }
    }

    private async Task<Did?> FindPersonAsync(CancellationToken cancellation)
    {
        var identity = await client.GetIdentityAsync(KeyDid, cancellation);
        return identity.Found ? Did.Parse(identity.Did) : null;
    }

    private async Task<Did> RegisterAsync(CancellationToken cancellation)
    {
        // A bad link must not cost a registration. Without a link it goes on, since an operator can add a person later.
        if (options.Invitation is { } invitation) await client.Residents().CheckMoveInAsync(invitation, cancellation);
        var person = client.As(key);
        var recoveryKey = await new UncollectedCode(KeyFolder).PrepareAsync(key.PublicKey, options, cancellation);
        try
        {
            await person.RegisterAsync(recoveryKey, cancellation);
            return person.Did;
        }
        catch (VivimException e) when (e.Reason is "NONCE_CONFLICT" or "NONCE_STALE" or "IDENTITY_EXISTS" or "KEY_IN_USE")
        {
            var backoff = new Backoff(TimeProvider.System, RegistrationTimeout);
            while (true)
            {
                if (await FindPersonAsync(cancellation) is { } registered) return registered;
                if (e.Reason != ErrorReason.NonceConflict.Name || !await backoff.TryWaitAsync(cancellation)) throw;
            }
        }
        catch (VivimException e) when (e.Reason == ErrorReason.RegistrationUnpaid.Name)
        {
            throw new VivimException(e.Reason, $"{e.Message}; a person invites this key with: vivim id invite {KeyDid}", e);
        }
    }
}
