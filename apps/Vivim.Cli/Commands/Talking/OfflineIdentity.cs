using System.Text;
using Vivim.Cli.Keys;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Talking;

/// <summary>
/// What opens a store of messages when no node answers. It lies beside the store: one line with the person, then the genesis.
/// </summary>
internal sealed record OfflineIdentity(Did Person, GenesisFile Genesis)
{
    private const int MaxBytes = GenesisFile.MaxSize + 256;

    /// <summary>Writes the file unless it is good. A failure costs only the reading without a node.</summary>
    public static void Save(string store, Did person, GenesisFile genesis)
    {
        if (Find(store, genesis.Hash)?.Person == person) return;
        try
        {
            File.Delete(PathOf(store));
            DurableFile.Create(
                PathOf(store), [.. Encoding.ASCII.GetBytes($"{person}\n"), .. genesis.ToJson()], KeyStore.OwnerOnly);
        }
        catch (IOException)
        {
            // Another command is writing it, or the next one will.
        }
    }

    /// <summary>Returns null if the file is missing, damaged, or of another genesis.</summary>
    public static OfflineIdentity? Find(string store, Hash256 pinned)
    {
        try
        {
            if (!File.Exists(PathOf(store))) return null;
            return RegularFile.ReadText(PathOf(store), MaxBytes).Split('\n', 2) is [var did, var json]
                && Did.TryParse(did.Trim(), out var person)
                && GenesisFile.FromJson(Encoding.UTF8.GetBytes(json)) is var genesis
                && genesis.Hash == pinned
                    ? new OfflineIdentity(person, genesis)
                    : null;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            return null;
        }
    }

    private static string PathOf(string store) => Path.ChangeExtension(store, "identity");
}
