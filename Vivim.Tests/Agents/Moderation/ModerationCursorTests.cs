using Vivim.Agents.Moderation;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Agents.Moderation;

public sealed class ModerationCursorTests
{
    [Fact]
    public void A_flood_of_missing_documents_neither_grows_the_cursor_nor_hides_a_post()
    {
        var posts = Enumerable.Range(3, 900).Select(i => new EventCursor((ulong)(i / 3), (uint)(i % 3))).ToList();
        var missing = posts.Where((_, i) => i % 2 == 0).ToHashSet();
        var cursor = new ModerationCursor();
        foreach (var post in missing) cursor.Defer(new PostRange(post, post));

        Assert.Superset(missing, RunPass());
        Assert.Superset(missing, RunPass());
        missing.Clear();
        RunPass();
        RunPass();
        Assert.Empty(cursor.Backlog);

        HashSet<EventCursor> RunPass()
        {
            var seen = new List<EventCursor>();
            while (cursor.TakeNext() is { } range)
            {
                var found = posts.FindAll(post => post >= range.First && post <= range.Last);
                if (found.Count > 7) cursor.PutBack(range with { First = found[7] });
                seen.AddRange(found.Take(7));
                foreach (var post in found.Take(7).Where(missing.Contains)) cursor.Defer(new PostRange(post, post));
                cursor = ModerationCursor.Parse($"{cursor}");
                Assert.InRange(cursor.Backlog.Count, 0, ModerationCursor.MaxRanges);
                Assert.Distinct(seen);
            }

            return [.. seen];
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("another behavior's")]
    public void A_foreign_cursor_starts_from_the_beginning(string text) =>
        Assert.Equal(default, ModerationCursor.Parse(text).NextEvent);
}
