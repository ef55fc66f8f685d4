using Akka.Actor;
using Vivim.Actors.Health;
using Vivim.Protocol;

namespace Vivim.Gateway.Health;

/// <summary>What is asked of the things that every node needs.</summary>
internal static class NodeProbes
{
    /// <summary>
    /// Bytes for which the data folder must have room: more than any block that is committed. With less, the next write of a journal may
    /// fail, or the one after.
    /// </summary>
    private const int LeastSpaceBytes = 4 << 20;

    /// <summary>The data folder has room and takes a write that reaches the disk.</summary>
    public static Probe Disk(string folder) => new("disk", "the data folder cannot be written, or its disk is full", cancellation =>
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Options = FileOptions.DeleteOnClose,
            PreallocationSize = LeastSpaceBytes,
            BufferSize = 0,
        };
        var path = Path.Combine(folder, "health-check");
        // A kill may have left the file, or another user a link in its place.
        File.Delete(path);
        using var file = new FileStream(path, options);
        file.WriteByte(1);
        file.Flush(flushToDisk: true);
        return Task.FromResult<string?>(null);
    });

    /// <summary>
    /// The files that the node has open are still those in its folder. Where one is not, the node ends: what it would write is lost.
    /// </summary>
    public static Probe Files(
        ActorSystem system, IReadOnlyList<HeldFile> files) => new("files", "the node's files cannot be looked at", cancellation =>
    {
        foreach (var file in files)
        {
            try
            {
                file.Require();
            }
            catch (FileLostException e)
            {
                system.EventStream.Publish(new NodeFault(e.Message));
                return Task.FromResult(file.Loss());
            }
        }

        return Task.FromResult<string?>(null);
    });

    /// <summary>The journals and the signers' rows take writes.</summary>
    /// <param name="write">Writes to each and changes nothing.</param>
    public static Probe Stores(
        Func<CancellationToken, Task> write) => new("stores", "a journal or the signers' rows cannot be written", async cancellation =>
    {
        await write(cancellation);
        return null;
    });
}
