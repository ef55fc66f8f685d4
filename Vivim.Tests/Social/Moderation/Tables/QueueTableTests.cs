using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Moderation.Takedowns;
using Vivim.Social.Takedowns;

namespace Vivim.Tests.Social.Moderation.Tables;

public sealed class QueueTableTests
{
    [Fact]
    public void The_queue_follows_every_change_of_reports_and_appeals_and_can_be_derived_again()
    {
        using var folder = new TemporaryFolder();
        using var database = ModerationData.Tables.OpenFile(folder.PathOf("moderation.db"));
        var post = Target.Of(Hash256.Zero);
        database.Transact(sql =>
        {
            var tables = new ModerationTables(sql, nowMs: 100);
            Report("a", post.Name, "ann", createdMs: 1);
            Report("b", "other", "bob", createdMs: 2);
            Report("c", post.Name, "cy", createdMs: 3);
            var takedown = tables.Takedowns.Save(new() { Id = 7, Target = "appealed" });
            takedown.Appeal("dora", "why", nowMs: 4);
            tables.Takedowns.SaveAppeal(takedown);
            AssertQueue(new(post.Name, 1, 0), new("other", 2, 0), new("appealed", 4, 7));
            Assert.Equal([new QueueEntry(post.Name, 1, 0)], tables.Queue.List(limit: 1));
            Assert.Equal(2, tables.Queue.CountBefore(4));

            tables.Reports.Close("a", nowMs: 5);
            sql.Execute("DELETE FROM moderation_queue WHERE target <> 'other'");
            sql.Execute("UPDATE moderation_queue SET since_ms = 99");
            tables.Queue.Repair(tables.Takedowns.ListAppealed());
            AssertQueue(new("other", 2, 0), new(post.Name, 3, 0), new("appealed", 4, 7));

            tables.Reports.DeleteOfPerson("bob");
            takedown.RejectAppeals("no", "mona", nowMs: 6);
            tables.Takedowns.Save(takedown);
            AssertQueue(new QueueEntry(post.Name, 3, 0));

            tables.Reports.CloseAll(post, nowMs: 7);
            AssertQueue();

            void Report(string id, string target, string reporter, long createdMs) => tables.Reports.Add(
                new PrivateReport { Id = id, Target = target, Reporter = reporter, CreatedMs = createdMs, Snapshot = new() });

            void AssertQueue(params QueueEntry[] expected)
            {
                Assert.Equal(expected, tables.Queue.List(limit: 20));
                Assert.Equal(expected.Length, tables.Queue.Count());
                Assert.Equal(0, tables.Queue.Repair(tables.Takedowns.ListAppealed()));
            }
        });
    }
}
