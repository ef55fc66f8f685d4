using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Sessions;
using Vivim.Storage.Content;
using static Vivim.Tests.Social.Content.ContentCluster;

namespace Vivim.Tests.Social.Content;

public sealed class UploadTests
{
    private static readonly SampleFile File = new((2 * UnixFs.LeafBytes) + 12_345);

    [SeededProperty(cases: 12)]
    public void Parts_in_any_order_with_repeats_and_restarts_make_the_same_file(int seed) => Task.Run(async () =>
    {
        var random = new Random(seed);
        int[] boundaries = [0, FileStore.InlineBytes, Part.Bytes, UnixFs.LeafBytes, 2 * UnixFs.LeafBytes];
        var file = new SampleFile(Math.Abs(boundaries[random.Next(5)] + random.Next(-1, 2)), seed);
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(file);
        var parts =
            Enumerable.Range(0, file.Parts).SelectMany(part => Enumerable.Repeat(part, random.Next(1, 3))).OrderBy(_ => random.Next());
        foreach (var together in parts.Chunk(4)) await cluster.Restart(1).Send(id, file, together);

        Assert.Equal(file.Cid, (await cluster[1].Uploads.Complete(Ann, id, default)).Cid);
        Assert.Equal(file.Cid, (await cluster.Restart(1).Uploads.Complete(Ann, id, default)).Cid);
        await cluster.Replicate();
        Assert.Equal(2, (await cluster.Holders()).Count);
        Assert.Empty(await cluster[3].Get(file));
        Assert.Empty(Directory.GetFiles(cluster[1].Folder.Uploads));
    }).GetAwaiter().GetResult();

    [Fact]
    public async Task A_wrong_part_is_refused_with_its_reason_and_changes_nothing()
    {
        using var cluster = new ContentCluster();
        var (node, id) = (cluster[1], await cluster[1].Begin(File));
        await node.Send(id, File, [0]);
        var writer = await node.Uploads.Open(Ann, id, default);
        var (other, checksum) = (File.PartAt(1), Part.Checksum(File.PartAt(1).Span));

        await Refused(ErrorReason.PartConflict, () => writer.Put(0, other, checksum, default));
        await Refused(ErrorReason.InvalidArgument, () => writer.Put(Part.Bytes / 2, other, checksum, default));
        await Refused(ErrorReason.InvalidArgument, () => writer.Put(1UL << 63, other, checksum, default));
        await Refused(ErrorReason.InvalidArgument, () => writer.Put(Part.Bytes, other[1..], checksum, default));
        await Refused(ErrorReason.ChecksumMismatch, () => writer.Put(Part.Bytes, other, checksum + 1, default));
        await Refused(ErrorReason.UploadIncomplete, () => node.Uploads.Complete(Ann, id, default));
        await Refused(ErrorReason.SessionUnknown, () => node.Uploads.Open(Bob, id, default));
        await Refused(ErrorReason.SessionUnknown, () => node.Uploads.Abort(Bob, id, default));
        await Refused(ErrorReason.SessionUnknown, () => node.Uploads.Find(Ann, "../../content.db", default));

        await node.Send(id, File, Enumerable.Range(1, File.Parts - 1));
        Assert.Equal(File.Cid, (await node.Uploads.Complete(Ann, id, default)).Cid);
    }

    [Fact]
    public async Task A_part_that_a_power_loss_has_torn_is_asked_for_again()
    {
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(File);
        await cluster[1].Send(id, File, Enumerable.Range(0, File.Parts));
        SampleFile.Flip(Path.Combine(cluster[1].Folder.Uploads, id), Part.Offset(5) + 7);

        var (_, progress) = await cluster.Restart(1).Uploads.Find(Ann, id, default);

        Assert.Equal([5], Bitmap.Missing(Bitmap.Of(progress.Parts), File.Parts));
        Assert.Equal(Part.Offset(5), progress.Offset);
        await cluster[1].Send(id, File, [5]);
        Assert.Equal(File.Cid, (await cluster[1].Uploads.Complete(Ann, id, default)).Cid);
    }

    /// <summary>A folder in the file's place makes the last step fail, after the pin and the rows are written.</summary>
    [Fact]
    public async Task An_upload_that_fails_while_it_completes_loses_nothing()
    {
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(File);
        await cluster[1].Send(id, File, Enumerable.Range(0, File.Parts));
        var obstacle = Directory.CreateDirectory(cluster[1].PathOf(File));
        await Assert.ThrowsAnyAsync<Exception>(() => cluster[1].Uploads.Complete(Ann, id, default));
        obstacle.Delete();

        await cluster.Restart(1).Sweep();

        Assert.Null((await cluster[1].Uploads.Find(Ann, id, default)).Upload.Cid);
        Assert.Equal(File.Cid, (await cluster[1].Uploads.Complete(Ann, id, default)).Cid);
        Assert.Empty(await cluster[2].Get(File));
    }

    [Theory]
    [InlineData(false, 300_000)]
    [InlineData(true, 0)]
    public async Task An_append_that_breaks_keeps_its_bytes_unless_it_has_a_checksum(bool isAtomic, int kept)
    {
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(File);
        var writer = await cluster[1].Uploads.Open(Ann, id, default);
        await Assert.ThrowsAsync<IOException>(() => writer.Append(0, Broken(), isAtomic));

        await Refused(
            ErrorReason.PartConflict, () => writer.Append(kept + 1, AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), false));
        var rest = File.Bytes[kept..].Chunk(100_001).Select(piece => (ReadOnlyMemory<byte>)piece);
        await writer.Append(kept, rest.ToAsyncEnumerable(), isAtomic);

        Assert.Equal(File.Cid, (await cluster[1].Uploads.Complete(Ann, id, default)).Cid);

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Broken()
        {
            yield return File.Bytes.AsMemory(0, 300_000);
            await Task.Yield();
            throw new IOException("cut");
        }
    }

    [Fact]
    public async Task A_quota_holds_across_nodes_and_comes_back_by_abort_expiry_and_grace()
    {
        var grace = TimeSpan.FromHours(1);
        using var cluster = new ContentCluster(usual => usual with { Quota = new Quota(File.Bytes.Length + 1, 100), Grace = grace });
        var tries = await Task.WhenAll(cluster.Nodes.Select(node => Record.ExceptionAsync(() => node.Begin(File)).AsTask()));
        Assert.Single(tries, failure => failure is null);

        cluster.Clock.Advance(TimeSpan.FromDays(1));
        var id = await cluster[1].Begin(File);
        var open = await cluster[1].Uploads.Open(Ann, id, default);
        await cluster[1].Uploads.Abort(Ann, id, default);
        await Refused(ErrorReason.SessionUnknown, () => open.Put(0, File.PartAt(0), Part.Checksum(File.PartAt(0).Span), default));
        await cluster[2].Put(File);
        await cluster[3].Content.Pins.Remove(Ann, File.Cid, null, default);
        await Refused(ErrorReason.StorageQuotaExceeded, () => cluster[1].Begin(File));
        cluster.Clock.Advance(grace);
        await cluster[1].Begin(File);
    }

    [Fact]
    public async Task Open_uploads_are_bounded_and_content_leaves_the_chain_its_part_of_the_disk()
    {
        using var cluster = new ContentCluster();
        for (var i = 0; i < Uploads.MaxOfOwner; i++) await cluster[1].Begin(File);
        await Refused(ErrorReason.UploadsLimited, () => cluster[1].Begin(File));
        await cluster[1].Begin(File, Bob);

        using var full = new ContentCluster(usual => usual with { Quota = new(File.Bytes.Length, 1) }) { FreeBytes = 0 };
        await Refused(ErrorReason.DiskFull, () => full[1].Begin(File));
        full.FreeBytes = File.Bytes.Length;
        await full[1].Begin(File);
    }

    [Fact]
    public async Task A_stream_that_stays_open_keeps_no_space_of_an_aborted_upload()
    {
        Need.Linux();
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(File);
        var idle = await cluster[1].Uploads.Open(Ann, id, default);
        await idle.Put(0, File.PartAt(0), Part.Checksum(File.PartAt(0).Span), default);

        await cluster[1].Uploads.Abort(Ann, id, default);

        Assert.DoesNotContain(
            new DirectoryInfo("/proc/self/fd").GetFiles(), open => open.LinkTarget?.Contains(id, StringComparison.Ordinal) == true);
        await Refused(ErrorReason.SessionUnknown, () => idle.Sync(default));
    }

    [Fact]
    public async Task A_join_that_a_kill_has_cut_short_gives_its_quota_back_and_can_be_repeated()
    {
        using var cluster = new ContentCluster(usual => usual with { Quota = new Quota(File.Bytes.Length, 100) });
        var piece = await cluster[1].Uploads.Create(Ann, new NewUpload((ulong)File.Bytes.Length, Concat: Uploads.Partial), default);
        await cluster[1].Send(piece.Id, File, Enumerable.Range(0, File.Parts));
        var (wanted, copying) = (new NewUpload(0, Concat: $"final;{piece.Id}"), new TaskCompletionSource());
        _ = cluster[1].Uploads.Join(Ann, wanted, [piece.Id], Hang, default);
        await copying.Task;
        Assert.Equal(2, (await cluster[1].Uploads.List(Ann, default)).Count);

        await cluster.Restart(1).Uploads.DeleteUnfinishedJoins(default);

        Assert.Equal([piece], await cluster[1].Uploads.List(Ann, default));
        Assert.Equal(File.Cid, (await cluster[1].Uploads.Join(Ann, wanted, [piece.Id], _ => default, default)).Cid);

        ValueTask Hang(int bytes)
        {
            copying.SetResult();
            return new ValueTask(new TaskCompletionSource().Task);
        }
    }

    [Fact]
    public async Task Completing_again_keeps_the_reason_that_the_pin_has_now()
    {
        using var cluster = new ContentCluster();
        var id = await cluster[1].Begin(File);
        await cluster[1].Send(id, File, Enumerable.Range(0, File.Parts));
        await cluster[1].Uploads.Complete(Ann, id, default);
        await cluster[1].Content.Pins.Add(Ann, File.Cid, "important", default);

        await cluster[1].Uploads.Complete(Ann, id, default);

        Assert.Equal("important", (await cluster[1].Content.Pins.List(Ann, false, null, default)).Pins.Single().Pin.Reason);
    }
}
