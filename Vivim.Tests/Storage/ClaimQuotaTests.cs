using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Storage.Content;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Storage;

public sealed class ClaimQuotaTests
{
    [Fact]
    public void A_writer_with_50000_texts_goes_on_and_is_stopped_exactly_at_the_bytes_of_the_quota()
    {
        using var folder = new TemporaryFolder();
        using var database = new ContentDatabase(folder.PathOf("content.db"));
        database.Execute("""
            PRAGMA synchronous = OFF;
            WITH RECURSIVE text (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM text WHERE n < 50000)
            INSERT INTO claim SELECT 'ann', n, 100, '', NULL FROM text
            """);
        var table = new ClaimTable(database, TimeProvider.System);
        var quota = ContentSettings.From(TestSettings.Of().Reader).Quota;

        for (var i = 0; i < 100; i++) table.Reserve("ann", $"text {i}", 100, long.MaxValue, quota);
        table.Reserve("ann", "the rest", quota.Bytes - (50_100 * 100), long.MaxValue, quota);

        var refusal = Assert.Throws<CallRefusedException>(() => table.Reserve("ann", "too much", 1, long.MaxValue, quota));
        Assert.Equal(ErrorReason.StorageQuotaExceeded, refusal.Reason);
    }
}
