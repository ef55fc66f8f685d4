using System.CommandLine;
using System.Text;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Messages;

/// <summary>Keeps the messages of each key beside the keys: <c>.messages/KEY/GENESIS.db</c>.</summary>
internal static class DeviceFolder
{
    /// <summary>Whether the key has used messages on this machine. It calls no node.</summary>
    public static bool Exists(CommandContext context, SigningKey key) => Directory.Exists(PathOf(context, key));

    /// <summary>Opens the key's store for the node's chain. The caller disposes it before the key.</summary>
    public static async Task<MessageDevice> OpenAsync(
        CommandContext context, SigningKey key, CancellationToken cancellationToken)
    {
        var person = await context.People.ResolveAsync(Did.OfKey(key.PublicKey), context.Client, cancellationToken);
        var genesis = await context.Client.GetGenesisAsync(cancellationToken);
        var pin = Path.Combine(PathOf(context, key), "genesis");
        var isPinned = RequirePinned(pin, genesis);
        var options = new DeviceOptions(context.Client, key, person, genesis);
        var device = await MessageDevice.OpenAsync(options, StoreOf(context, key, genesis), cancellationToken);
        try
        {
            if (!isPinned) DurableFile.Create(pin, Encoding.ASCII.GetBytes($"{genesis.Hash}\n"), KeyStore.OwnerOnly);
        }
        catch (IOException) when (RequirePinned(pin, genesis))
        {
            // Another command has pinned the same one meanwhile.
        }

        return device;
    }

    /// <summary>Gives a device the messages of a former key, from this machine and from the archive.</summary>
    public static async Task<SyncReport> RestoreAsync(
        CommandContext context, MessageDevice device, SigningKey former, CancellationToken cancellationToken)
    {
        var path = StoreOf(context, former, await context.Client.GetGenesisAsync(cancellationToken));
        // A key that the user has named by mistake may be another person's.
        var history = await context.Client.GetKeyHistoryAsync(device.Person, genesis: null, cancellationToken);
        if (File.Exists(path)
            && history?.Entries.SkipLast(1).Any(entry => entry.Keys.SigningKey == former.PublicKey) == true)
        {
            await device.InheritAsync(path, cancellationToken);
        }

        return await device.RestoreAsync(former, cancellationToken);
    }

    /// <summary>Gives a command a body that runs after the device has received its new messages.</summary>
    public static Command Message(
        this CommandRunner vivim,
        Command command,
        Func<MessageDevice, CommandContext, CancellationToken, Task> body,
        MailboxClaim claim = MailboxClaim.IfMissing) =>
        vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            using var device = await OpenAsync(context, key, cancellationToken);
            context.Terminal.ShowWarnings(await device.SyncAsync(claim, cancellationToken));
            await body(device, context, cancellationToken);
            return ExitCodes.Success;
        });

    private static string StoreOf(CommandContext context, SigningKey key, GenesisFile genesis) =>
        Path.Combine(PathOf(context, key), $"{genesis.Hash.ToString()[..32]}.db");

    private static string PathOf(CommandContext context, SigningKey key) =>
        Path.Combine(context.Keys.Folder, ".messages", $"{key.PublicKey}");

    /// <summary>With another genesis, a node could prove any device for anybody.</summary>
    /// <returns>False if no genesis is pinned yet.</returns>
    private static bool RequirePinned(string pin, GenesisFile genesis)
    {
        if (!File.Exists(pin)) return false;
        var pinned = RegularFile.ReadText(pin, maxBytes: 256).Trim();
        if (pinned == genesis.Hash.ToString()) return true;
        throw new CommandFailedException(
            "GENESIS_CHANGED",
            $"this key's messages belong to the genesis {pinned}, and the node shows another; "
            + $"if you have started a new chain, remove {pin}");
    }
}
