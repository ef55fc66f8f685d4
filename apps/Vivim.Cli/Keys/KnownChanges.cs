using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Cli.Keys;

/// <summary>
/// The devices and key operations of an identity that this machine has made, or that its user has confirmed.
/// The file beside the keys has a line for each. Lines are only appended, so commands may run side by side.
/// </summary>
internal sealed class KnownChanges(KeyStore keys, Did person)
{
    private const string FirstLook = "first look";
    private const int MaxBytes = 16 << 20;

    private readonly string path = Path.Combine(keys.Folder, $".{person.Identifier}.known");

    /// <summary>Whether <see cref="Begin"/> has run.</summary>
    public bool HasBegun => Read().Contains(FirstLook);

    /// <summary>
    /// An operation's line. After a restore of the chain, its keys tell it from another with its number, also if it is
    /// sent again at another height.
    /// </summary>
    public static string NameOf(KeyLogEntry operation) => $"operation {operation.Number} with {operation.Keys.Hash}";

    /// <summary>An operation's line in a file that 0.2.0 has written.</summary>
    public static string FormerNameOf(KeyLogEntry operation) => $"operation {operation.Number} at {operation.Height}";

    public static string NameOfDeletion(ulong height) => $"deletion at {height}";

    public HashSet<string> Read() => File.Exists(path) ? [.. RegularFile.ReadText(path, MaxBytes).Split('\n')] : [];

    /// <param name="changes">The did:keys of devices, and the names of operations.</param>
    public void Add(params IEnumerable<string> changes)
    {
        keys.CreateFolder();
        var options = new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = KeyStore.OwnerOnly;
        using var file = new FileStream(path, options);
        file.Write(Encoding.UTF8.GetBytes(string.Concat(changes.Select(change => $"{change}\n"))));
    }

    /// <summary>Notes that this machine has looked, and what there was already.</summary>
    public void Begin(IEnumerable<string> changes) => Add([FirstLook, .. changes]);
}
