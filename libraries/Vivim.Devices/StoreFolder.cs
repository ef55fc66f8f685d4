using System.Text;
using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Genesis;

namespace Vivim.Devices;

/// <summary>
/// One key's stores, one for each chain, and the genesis that it has seen first. With another genesis, a node could prove
/// any device for anybody.
/// </summary>
internal sealed class StoreFolder(string path)
{
    private string Pin => Path.Combine(path, "genesis");

    /// <summary>Returns the path of the store for a chain.</summary>
    public string LocateStore(Hash256 genesis) => Path.Combine(path, $"{genesis.ToString()[..32]}.db");

    /// <summary>Returns null if the pin is missing or damaged.</summary>
    public Hash256? FindPinned() => ReadPin() is { } pinned && CircleFields.IsId(pinned) ? Hash256.FromHex(pinned) : null;

    /// <summary>Refuses another genesis than the pinned one.</summary>
    /// <returns>False if none is pinned yet.</returns>
    /// <exception cref="VivimException">GENESIS_CHANGED.</exception>
    public bool RequirePinned(GenesisFile genesis)
    {
        if (ReadPin() is not { } pinned) return false;
        if (pinned == genesis.Hash.ToString()) return true;
        throw new VivimException(
            "GENESIS_CHANGED",
            $"this key's messages belong to the genesis {pinned}, and the node shows another; "
            + $"if you have started a new chain, remove {Pin}");
    }

    /// <summary>Opens or creates the store, and pins its genesis. It calls no node.</summary>
    /// <exception cref="VivimException">GENESIS_CHANGED.</exception>
    public async Task<MessageDevice> OpenAsync(DeviceOptions options, Action<string> warn, CancellationToken cancellation)
    {
        var store = LocateStore(options.Genesis.Hash);
        var isPinned = RequirePinned(options.Genesis);
        // The pin is written after the store, so it shows that there was one.
        if (isPinned && !File.Exists(store))
        {
            warn(
                "this key's store of messages is missing, so a new one is filled from your archive and from the senders. "
                + "Messages that had not left your outbox are lost, and so may be your own expiring ones");
        }

        var device = await MessageDevice.OpenAsync(options, store, cancellation);
        try
        {
            if (!isPinned) WritePin(options.Genesis);
            return device;
        }
        catch
        {
            device.Dispose();
            throw;
        }
    }

    private string? ReadPin() => File.Exists(Pin) ? RegularFile.ReadText(Pin, maxBytes: 256).Trim() : null;

    private void WritePin(GenesisFile genesis)
    {
        try
        {
            DurableFile.Create(
                Pin, Encoding.ASCII.GetBytes($"{genesis.Hash}\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (IOException) when (RequirePinned(genesis))
        {
            // Another program has pinned the same one meanwhile.
        }
    }
}
