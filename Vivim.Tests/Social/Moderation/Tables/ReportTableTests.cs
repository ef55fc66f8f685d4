using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Takedowns;

namespace Vivim.Tests.Social.Moderation.Tables;

public sealed class ReportTableTests
{
    [Fact]
    public void Only_closed_reports_expire_and_a_picture_stays_while_any_report_has_it()
    {
        using var folder = new TemporaryFolder();
        using var database = ModerationData.Tables.OpenFile(folder.PathOf("moderation.db"));
        var target = Target.Of(Hash256.Zero);
        var picture = new ReportedPicture { Data = ByteString.CopyFromUtf8("picture") };
        var message = new ReportedMessage { Text = new string('a', 200_000), Pictures = { picture } };
        var cid = Cid.Of(CidCodec.Raw, picture.Data.Span);
        database.Transact(sql =>
        {
            var table = new ReportTable(sql);
            foreach (var id in "abc") table.Add(new() { Id = $"{id}", Target = target.Name, Snapshot = new(), Messages = { message } });
            Assert.Equal(["a", "b"], table.ListOpen(target).Select(report => report.Id));

            table.Close("a", nowMs: 10);
            table.Close("b", nowMs: 30);

            Assert.Equal(1, table.DeleteClosedBefore(20));
            Assert.Equal("c", Assert.Single(table.ListOpen(target)).Id);
            Assert.NotNull(table.FindPicture(cid));
            table.DeleteAll(target);
            Assert.Null(table.FindPicture(cid));
        });
    }

    [Fact]
    public void Reports_share_a_picture_only_where_one_inherits_it_from_the_other()
    {
        using var folder = new TemporaryFolder();
        using var database = ModerationData.Tables.OpenFile(folder.PathOf("moderation.db"));
        var cid = Cid.Of(CidCodec.Raw, "picture"u8);
        database.Transact(sql =>
        {
            var table = new ReportTable(sql);
            foreach (var target in (string[])["post", "author"])
            {
                table.Add(new() { Id = target, Target = target, Reporter = "first", Snapshot = new() { Author = "author" } });
                table.AddPicture(target, cid, [1]);
            }

            Assert.Equal(["post"], ((string[])["post", "another post", "author"]).Where(target => table.IsPictureShared(cid, target)));
            table.Add(new() { Id = "heir", Target = "post", Reporter = "second", Snapshot = new() { Author = "author" } });
            Assert.Equal(2, table.DeleteOfPerson("first"));
            Assert.NotNull(table.FindPicture(cid));
        });
    }
}
