using System.Text;
using Vivim.Protocol;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Scores;

/// <summary>An operator's bans, which outlast the process. Each is a file that is named after the peer and holds the reason.</summary>
internal sealed class BanFolder(string path)
{
    private const int MaxReasonBytes = 4_096;

    /// <exception cref="IOException">A file cannot be read.</exception>
    public IEnumerable<(PeerId Peer, string Reason)> Read()
    {
        foreach (var file in Directory.Exists(path) ? Directory.GetFiles(path) : [])
        {
            if (PeerId.TryParse(Path.GetFileName(file), out var peer))
                yield return (peer, PrintableText.Of(RegularFile.ReadText(file, MaxReasonBytes).Trim()));
        }
    }

    /// <summary>Returns when the ban is durable. A peer that is banned already keeps its first reason.</summary>
    public void Add(PeerId peer, string reason)
    {
        Directory.CreateDirectory(path);
        if (File.Exists(FileOf(peer))) return;
        DurableFile.Create(FileOf(peer), Encoding.UTF8.GetBytes($"{reason}\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    public void Remove(PeerId peer)
    {
        if (!File.Exists(FileOf(peer))) return;
        File.Delete(FileOf(peer));
        DurableFile.SyncFolder(path);
    }

    private string FileOf(PeerId peer) => Path.Combine(path, peer.Value);
}
