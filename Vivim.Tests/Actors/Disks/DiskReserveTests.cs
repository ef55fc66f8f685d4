using Vivim.Actors.Disks;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Actors.Disks;

public sealed class DiskReserveTests
{
    private readonly long[] caches = [30, 50];
    private readonly DiskReserve disk;
    private long free;

    public DiskReserveTests()
    {
        disk = new DiskReserve("", minFreeBytes: 100, _ => free);
        disk.Caches.AddRange(Enumerable.Range(0, caches.Length).Select(i => new DiskCache(() => caches[i], (bytes, _) =>
        {
            var dropped = Math.Min(bytes, caches[i]);
            caches[i] -= dropped;
            free += dropped;
            return Task.CompletedTask;
        })));
    }

    [Theory]
    [InlineData(400, 30, 50)]
    [InlineData(390, 20, 50)]
    [InlineData(360, 0, 40)]
    [InlineData(10, 0, 0)]
    public async Task Caches_go_in_their_order_and_only_as_far_as_needed(long freeBytes, long first, long second)
    {
        free = freeBytes;

        Assert.Equal(80 - first - second, await disk.TrimCaches(default));
        Assert.Equal([first, second], caches);
    }

    [Theory]
    [InlineData(1_000_000, 1_000, true)]
    [InlineData(501_000, 1_000, true)]
    [InlineData(501_000, 1_001, false)]
    [InlineData(1_000_000, 100_000, false)]
    [InlineData(1_100_000, 100_000, true)]
    public void Only_a_small_change_may_use_half_of_the_reserve(long freeBytes, long bytes, bool fits)
    {
        var reserve = new DiskReserve("", minFreeBytes: 1_000_000, _ => freeBytes);

        Assert.Equal(fits, Record.Exception(() => reserve.RequireRoomForChange(bytes)) is null);
    }

    [Theory]
    [InlineData(1537, true, true)]
    [InlineData(1536, false, true)]
    [InlineData(513, false, true)]
    [InlineData(512, false, false)]
    public void Files_are_refused_a_gibibyte_before_texts_and_messages(long freeMiB, bool takesFiles, bool takesTexts)
    {
        var reserve = new DiskReserve("", minFreeBytes: 512 << 20, _ => freeMiB << 20);

        Assert.Equal(takesFiles, Record.Exception(() => reserve.RequireRoomForFile(size: 100_000, bytes: 1)) is null);
        Assert.Equal(takesFiles, reserve.LargestFile >= 100_000);
        Assert.Equal(takesTexts, Record.Exception(() => reserve.RequireRoomForFile(size: 40_000, bytes: 40_000)) is null);
        Assert.Equal(takesTexts, Record.Exception(() => reserve.RequireRoom(40_000)) is null);
    }

    [Fact]
    public async Task An_upload_takes_the_room_of_the_caches_unless_that_is_too_little_too()
    {
        free = 300;

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(() => disk.MakeRoom(281, default));
        Assert.Equal(ErrorReason.DiskFull, refusal.Reason);
        Assert.Equal([30, 50], caches);

        await disk.MakeRoom(240, default);
        Assert.Equal([0, 40], caches);
    }
}
