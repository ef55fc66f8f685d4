using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>
/// A person with their key and their encrypted messages, kept in a folder. Safe for concurrent use. Its methods throw
/// <see cref="VivimException"/> if the node refuses or does not answer.
/// </summary>
public sealed class Account : IDisposable
{
    private readonly MessageDevice device;
    private readonly SigningKey? ownedKey;
    private readonly JournalWatch journalWatch;
    private readonly ArchiveTimer archiveTimer;

    private Account(AccountOptions options, MessageDevice device, Person person, ArchiveTimer archiveTimer)
    {
        this.archiveTimer = archiveTimer;
        archiveTimer.Start(device);
        this.device = device;
        ownedKey = options.Key is null ? device.Options.Key : null;
        Person = person;
        Messages = new AccountMessages(device, options);
        Circles = new AccountCircles(device, options.OnWarning);
        journalWatch = new JournalWatch(Client, device.Options.Key, options.OnWarning);
    }

    /// <summary>The did:vivim to which others write.</summary>
    public Did Did => device.Person;

    /// <summary>Receives and sends the person's messages.</summary>
    public AccountMessages Messages { get; }

    /// <summary>Creates, joins and leaves the person's group conversations.</summary>
    public AccountCircles Circles { get; }

    /// <summary>Acts for the person on the chain, as in posting and following.</summary>
    public Person Person { get; }

    /// <summary>The connection to the node. The account disposes it.</summary>
    public VivimClient Client => device.Options.Client;

    /// <summary>The pinned genesis, against which the account verifies everybody's keys.</summary>
    public GenesisFile Genesis => device.Genesis;

    /// <summary>
    /// Opens the account in a folder. At first use it makes a key and a recovery code, registers them, and pins the node's
    /// genesis. It is safe to repeat after a failure or a crash.
    /// </summary>
    /// <exception cref="VivimException">
    /// Such as NODE_UNREACHABLE, GENESIS_CHANGED, NOT_A_RESIDENT, REGISTRATION_UNPAID or SIGNER_NOT_AUTHORIZED.
    /// </exception>
    /// <exception cref="IOException">The folder cannot be used, or other users can read its key.</exception>
    /// <exception cref="InvalidDataException">The file of the key, or of the recovery code, is damaged.</exception>
    public static async Task<Account> OpenAsync(AccountOptions options, CancellationToken cancellationToken = default)
    {
        AccountSetup.Validate(options);
        var client = VivimClient.Connect(options.Node);
        client.Journal = new ActionJournal(Path.Combine(options.Folder, "journal"), options.OnWarning);
        var key = options.Key;
        MessageDevice? opened = null;
        try
        {
            key ??= await AccountSetup.OpenKeyAsync(options.Folder, cancellationToken);
            await client.ResendLostAsync(key, cancellationToken);
            var setup = new AccountSetup(options, client, key);
            var timer = new ArchiveTimer(options.OnWarning);
            opened = await setup.OpenDeviceAsync(timer.NoteDeferred, cancellationToken);
            await setup.OpenMailboxAsync(opened, cancellationToken);
            var person = await client.AsAsync(key, opened.Person, cancellationToken);
            await setup.TrySetNameAsync(person, cancellationToken);
            return new Account(options, opened, person, timer);
        }
        catch
        {
            opened?.Dispose();
            client.Dispose();
            if (options.Key is null) key?.Dispose();
            throw;
        }
    }

    /// <summary>Archives the last messages, and closes the store and the connection. End the inbox first.</summary>
    public void Dispose()
    {
        journalWatch.Dispose();
        archiveTimer.Dispose();
        device.Dispose();
        Client.Dispose();
        ownedKey?.Dispose();
    }
}
