using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Feeds;

public sealed class ProjectionTests : IDisposable
{
    private static readonly Feed Public = new(FeedKind.Public);

    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 2);
    private FeedNode node;

    public ProjectionTests() => node = new FeedNode(FeedsFile, chain);

    private string FeedsFile => folder.PathOf("feeds.db");

    private Person Ann => chain.Persons[0];

    private Viewer Bob => FeedNode.ViewerOf(chain.Persons[1]);

    public void Dispose()
    {
        node.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData("私は東京タワーに行く", "東京", true)]
    [InlineData("私は東京タワーに行く", "京", true)]
    [InlineData("私は東京タワーに行く", "く", true)]
    [InlineData("私は東京タワーに行く", "ﾀﾜｰ", true)]
    [InlineData("私は東京タワーに行く", "京都", false)]
    [InlineData("東京 京都", "東京都", false)]
    [InlineData("ฉันรักประเทศไทย", "รัก", true)]
    [InlineData("Ｓｔｒａßｅ und Café", "STRASSE cafe", true)]
    [InlineData("catalog", "cat*", false)]
    [InlineData("cat", "cat OR dog", false)]
    [InlineData("cat near dog", "\"cat\" NEAR(dog\0 ^-:", true)]
    [InlineData("phở ở Việt Nam", "PHO viet", true)]
    [InlineData("Vie\u0323\u0302t", "Việt", true)]
    [InlineData("Łódź, Đà Nẵng, Ærø, ISPARTA İzmir", "lodz da aero ısparta izmir", true)]
    [InlineData("ёлка Καλημέρα οδός", "елка καλημερα ΟΔΟΣ", true)]
    [InlineData("مَرْحَبًا أحمد ٢٠٢٦ שָׁלוֹם", "مرحبا احمد 2026 שלום", true)]
    [InlineData("نرم\u200cافزار", "نرم افزار", true)]
    [InlineData("نرم\u200cافزار", "نرمافزار", true)]
    [InlineData("نرم افزار", "نرم\u200cافزار", true)]
    [InlineData("ज़िंदगी", "जिंदगी", true)]
    [InlineData("किताब", "कताब", false)]
    [InlineData("がっこう", "かっこう", false)]
    [InlineData("오늘은 서울에서", "서울", true)]
    [InlineData("今日は天気がとても良いので東京タワーまで歩いて行きました", "天気がとても良いので東京タワーまで歩いて", true)]
    [InlineData("see example.org/blog/2026/12/28/my-first-post.", "https://www.example.org/blog/2026/12/28/my-first-post", true)]
    [InlineData("https://de.example.org/wiki/K%C3%B6ln", "de.example.org/wiki/Köln", true)]
    [InlineData("so #GoodMorning_2", "#goodmorning_2", true)]
    [InlineData("done🎉🎉", "🎉", true)]
    [InlineData("done🎉", "🎂", false)]
    [InlineData("I ❤ it 👍🏽", "❤️ 👍", true)]
    [InlineData("🇫🇷🇪🇸", "🇪🇸", true)]
    [InlineData("🇫🇷🇪🇸", "🇷🇪", false)]
    [InlineData("iPhone™ ‼️ #️⃣", "iphone ‼ #️⃣", true)]
    [InlineData("https://example.org/a_b?x=1", "<https://www.example.org/a_b>", true)]
    [InlineData("1f389", "🎉", false)]
    public async Task A_search_finds_words_in_any_script_and_knows_no_syntax(string text, string query, bool isFound)
    {
        chain.Post(Ann, text);
        await node.CatchUp();

        Assert.Equal(isFound, (await node.Read(Bob, FeedQueries.Search(query))).Count == 1);
    }

    [Fact]
    public void A_search_without_a_word_says_what_it_needs() =>
        Assert.Contains(
            "a letter, a digit or an emoji", Assert.Throws<CallRefusedException>(() => FeedQueries.Search("?!")).Message);

    [Fact]
    public async Task An_earlier_index_is_rebuilt_from_texts_that_only_this_file_has()
    {
        var deleted = chain.Post(Ann, "Việt 1");
        chain.Post(Ann, "Việt 2");
        await node.CatchUp();
        await node.Store.Write(
            feeds => feeds.Connection.Execute(
                EarlyFeeds.WithoutCounters
                + "UPDATE search SET words = 'việt'; DROP TABLE unindexed; DROP TABLE document_digest; PRAGMA user_version = 3;"),
            default);
        var files = chain.Documents.Keys.ToList();
        node.Dispose();
        chain.Documents.Clear();
        chain.Send(Ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(deleted) } });
        node = new FeedNode(FeedsFile, chain);

        var early = await Assert.ThrowsAsync<CallRefusedException>(() => node.Read(Bob, FeedQueries.Search("viet")));
        Assert.Contains("rebuilding its search index", early.Message);
        await node.CatchUp();
        Assert.Equal("Việt 2", Assert.Single(await node.Read(Bob, FeedQueries.Search("viet"))).Document!.Text);
        var found = await Task.WhenAll(files.Select(file => node.Store.FindDocument(file, default)));
        Assert.Equal("Việt 2", Document.FromBytes(Assert.Single(found.OfType<byte[]>())).Text);
    }

    [Fact]
    public async Task Hearts_count_together_whichever_keyboard_has_typed_them()
    {
        var post = FeedChain.BytesOf(chain.Post(Ann, "two hearts"));
        chain.Send(Ann, new() { React = new() { Post = post, Emoji = "\u2764\ufe0f" } });
        chain.Send(chain.Persons[1], new() { React = new() { Post = post, Emoji = "\u2764" } });
        await node.CatchUp();

        var view = Assert.Single(await node.Read(Bob, Public));
        Assert.Equal([("\u2764\ufe0f", 2)], view.Reactions);
        Assert.Equal("\u2764\ufe0f", view.OwnReaction);
    }

    [Fact]
    public async Task A_block_leaves_the_readers_own_replies()
    {
        var bob = chain.Persons[1];
        var rude = FeedChain.BytesOf(chain.Post(Ann, "rude"));
        chain.Send(bob, new() { Post = new() { Files = chain.Files(bob, "please stop"), ReplyTo = rude } });
        await node.CatchUp();

        var blocking = FeedNode.ViewerOf(bob, [new() { Kind = PreferenceKind.Block, Name = $"{Ann.Did}", Value = "on" }]);
        Assert.Equal("please stop", Assert.Single(await node.Read(blocking, Public)).Document!.Text);
    }

    [Fact]
    public async Task A_deletion_removes_text_index_and_the_files_that_no_other_post_uses()
    {
        var (shared, own) = (Cid.Of(CidCodec.Raw, "shared"u8), Cid.Of(CidCodec.Raw, "own"u8));
        var post = FeedChain.BytesOf(chain.Post(Ann, "regrettable", shared, own));
        chain.Send(Ann, new() { EditPost = new() { Post = post, Files = chain.Files(Ann, "regrettable still") } });
        List<Cid> documents = [.. chain.Documents.Keys];
        chain.Post(Ann, "harmless", shared);
        await node.CatchUp();

        chain.Send(Ann, new() { DeletePost = new() { Post = post } });
        await node.CatchUp();

        Assert.Equal([.. documents, own], chain.Released);
        node.Dispose();
        var bytes = Directory.GetFiles(Path.GetDirectoryName(FeedsFile)!).SelectMany(File.ReadAllBytes).ToArray();
        node = new FeedNode(FeedsFile, chain);
        Assert.Equal((false, true), (bytes.AsSpan().IndexOf("egrettable"u8) >= 0, bytes.AsSpan().IndexOf("harmless"u8) >= 0));
    }

    [Fact]
    public async Task An_edit_and_a_new_profile_release_what_their_author_publishes_nowhere_else()
    {
        var kept = Cid.Of(CidCodec.Raw, "kept"u8);
        var detached = Cid.Of(CidCodec.Raw, "detached"u8);
        var portrait = Cid.Of(CidCodec.Raw, "portrait"u8);
        var both = Cid.Of(CidCodec.Raw, "both"u8);
        var post = FeedChain.BytesOf(chain.Post(Ann, "first", kept, detached, both));
        chain.Send(Ann, new() { SetProfile = new() { Files = chain.Files(Ann, "Ann Lee", portrait) } });
        HashSet<Cid> withdrawn = [.. chain.Documents.Keys, detached, portrait];
        await node.CatchUp();

        chain.Send(Ann, new() { SetProfile = new() { Files = chain.Files(Ann, "A.", both) } });
        chain.Send(Ann, new() { EditPost = new() { Post = post, Files = chain.Files(Ann, "second", kept) } });
        await node.CatchUp();
        Assert.Equal(withdrawn, chain.Released);

        await node.Posts.Discard(default);
        await node.CatchUp();
        Assert.Equal(withdrawn, chain.Released);
        foreach (var file in withdrawn) Assert.True(await node.Store.IsWithdrawn(file, default));
        Assert.True((await node.Store.FindUse(kept, default)).IsCacheable);
        Assert.True((await node.Store.FindUse(both, default)).IsCacheable);
    }

    [Fact]
    public async Task Feeds_of_an_earlier_release_let_go_of_the_revisions_that_they_have_kept()
    {
        var detached = Cid.Of(CidCodec.Raw, "detached"u8);
        var post = FeedChain.BytesOf(chain.Post(Ann, "first", detached));
        HashSet<Cid> withdrawn = [.. chain.Documents.Keys, detached];
        chain.Send(Ann, new() { EditPost = new() { Post = post, Files = chain.Files(Ann, "second") } });
        await node.CatchUp();
        await node.Store.Write(
            feeds => feeds.Connection.Execute(
                EarlyFeeds.WithoutCounters + "UPDATE post_file SET user = (SELECT author FROM post); PRAGMA user_version = 7;"),
            default);
        chain.Released.Clear();

        node.Dispose();
        node = new FeedNode(FeedsFile, chain);
        await node.CatchUp();

        Assert.Equal(withdrawn, chain.Released);
    }

    [Fact]
    public async Task A_pin_manager_that_has_moved_releases_only_what_is_still_due()
    {
        using var next = new FeedNode(folder.PathOf("next.db"), chain);
        var (again, due) = (Cid.Of(CidCodec.Raw, "again"u8), Cid.Of(CidCodec.Raw, "due"u8));
        chain.Send(Ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(chain.Post(Ann, "one", again)) } });
        await node.CatchUp();
        chain.Send(Ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(chain.Post(Ann, "two", due)) } });
        while (next.Posts.Lag != 0) await next.Posts.Advance(default);
        await next.Releases.ForgetLoop.Step(default);

        Assert.True(chain.Released.Remove(again));
        await next.CatchUp();

        Assert.Equal((false, true), (chain.Released.Contains(again), chain.Released.Contains(due)));
    }

    [Fact]
    public async Task A_node_that_lags_unpins_nothing_and_a_rebuild_misses_no_deletion()
    {
        var file = Cid.Of(CidCodec.Raw, "used again"u8);
        chain.Send(Ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(chain.Post(Ann, "first", file)) } });
        List<Cid> document = [.. chain.Documents.Keys];
        chain.Lags = true;
        await node.CatchUp();
        Assert.Empty(chain.Released);

        chain.Post(Ann, "second", file);
        chain.Lags = false;
        await node.Posts.Discard(default);
        await node.CatchUp();

        Assert.Equal(document.ToHashSet(), chain.Released);
    }

    [Fact]
    public async Task A_document_that_arrives_after_the_deletion_does_not_come_back()
    {
        var post = chain.Post(Ann, "late");
        while (node.Posts.Lag != 0) await node.Posts.Advance(default);
        var due = (await node.Store.ReadForWorker(feeds => TextTables.Fresh(feeds, 1), default))[0];
        chain.Send(Ann, new() { DeletePost = new() { Post = FeedChain.BytesOf(post) } });
        await node.CatchUp();

        var bytes = chain.Documents.Values.Single();
        await node.Store.Write(feeds => TextTables.Store(feeds, due, bytes, Document.FromBytes(bytes), "late"), default);

        Assert.Null((await node.Read(Bob, new Feed(FeedKind.Thread, post))).Single().Document);
    }

    [Fact]
    public async Task A_post_shows_no_text_that_is_missing_or_was_made_for_another_post()
    {
        var files = chain.Files(Ann, "mine");
        var stolen = chain.Send(chain.Persons[1], new() { Post = new() { Files = files } }).TransactionId;
        chain.Send(Ann, new() { Post = new() { Files = files } });
        chain.Send(Ann, new() { Post = new() { Files = files } });
        chain.Send(Ann, new() { Post = new() { Files = new() { Document = $"{Cid.Of(CidCodec.Raw, "nobody has it"u8)}" } } });
        await node.CatchUp();

        Assert.Equal([null, null, "mine", null], (await node.Read(Bob, Public)).Select(post => post.Document?.Text));
        Assert.Equal("BYTES_MISSING", (await node.Queries.Explain(Bob, stolen, default))!.Findings.Single().Reason);
    }

    [Fact]
    public async Task A_stream_waits_for_a_text_and_takes_in_no_newer_post_meanwhile()
    {
        await node.CatchUp();
        chain.Post(Ann, "one");
        await node.Posts.Advance(default);
        var first = (await node.Store.Write(feeds => TextTables.Fresh(feeds, 1), default))[0];
        var streamed = node.Queries.Since(Bob, Public, default, size: 10, default);
        // An address's reads take turns, so the stream has read once when this read ends.
        Assert.True((await node.Read(Bob, Public)).Single().IsPending);

        chain.Post(Ann, "two");
        await node.Posts.Advance(default);
        var bytes = chain.Documents[first.Revision.Files.Document];
        await node.Store.Write(feeds => TextTables.Store(feeds, first, bytes, Document.FromBytes(bytes), "one"), default);

        var page = await streamed;
        Assert.Equal(["one"], page.Items.Select(post => post.Document?.Text));
        Assert.Equal(new EventCursor(chain.Height, 0), page.End);
    }

    [Fact]
    public async Task Readers_wait_out_two_failed_fetches_and_are_then_told_why_a_text_is_missing()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        using var patient = new FeedNode(folder.PathOf("patient.db"), chain, clock);
        chain.Post(Ann, "slow");
        chain.IsSilent = true;
        await patient.CatchUp();

        foreach (var isPending in (bool[])[true, true, false])
        {
            Assert.Equal(isPending, (await patient.Read(Bob, Public)).Single().IsPending);
            clock.Advance(TimeSpan.FromMinutes(1));
            chain.IsSilent = isPending;
            await patient.Texts.Advance(default);
        }

        Assert.Equal("slow", (await patient.Read(Bob, Public)).Single().Document?.Text);
    }

    [Fact]
    public async Task A_text_that_its_author_uploads_late_shows_without_the_long_pause()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        using var moved = new FeedNode(folder.PathOf("moved.db"), chain, clock);
        chain.Post(Ann, "brought along");
        await moved.Posts.Advance(default);
        var text = (await moved.Store.Write(feeds => TextTables.Fresh(feeds, 1), default))[0];
        await moved.Store.Write(feeds => TextTables.Postpone(feeds, text, "nobody has it", TimeSpan.MillisecondsPerDay), default);
        chain.Post(Ann, "fresh");
        await moved.Posts.Advance(default);

        clock.Advance(TimeSpan.FromSeconds(10));
        await moved.Texts.Advance(default);

        Assert.Equal(["fresh", "brought along"], (await moved.Read(Bob, Public)).Select(post => post.Document?.Text));
    }

    [Fact]
    public async Task A_slow_outsider_delays_no_other_text()
    {
        var slow = new TaskCompletionSource();
        foreach (var (text, arrival) in new[] { ("slow", slow.Task), ("quick", Task.CompletedTask), ("local", null) })
        {
            chain.Post(Ann, text);
            if (arrival is not null) chain.Foreign[chain.Documents.Keys.Last()] = arrival;
            await node.CatchUp();
        }

        Assert.Equal(["local", "quick", null], (await node.Read(Bob, Public)).Select(post => post.Document?.Text));
        Assert.True((await node.Read(Bob, Public))[^1].IsPending);
        slow.SetResult();
        await node.Texts.Advance(default);
        Assert.Equal("slow", (await node.Read(Bob, Public))[^1].Document?.Text);
    }

    [Fact]
    public async Task A_node_that_is_behind_a_page_token_refuses_it()
    {
        await node.CatchUp();
        chain.Post(Ann, "only another node has projected this");

        var refused = await Assert.ThrowsAsync<CallRefusedException>(() =>
            node.Queries.Posts(Bob, Public, new EventCursor(chain.Height + 1, 0), size: 1, default));

        Assert.Equal(ErrorReason.FeedBehind, refused.Reason);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(-1)]
    public async Task A_damaged_file_is_replaced_and_built_again(int from)
    {
        chain.Post(Ann, "kept");
        await node.CatchUp();
        node.Dispose();
        var bytes = await File.ReadAllBytesAsync(FeedsFile);
        bytes[from >= 0 ? from : bytes.AsSpan().IndexOf("VIVIMDOC"u8)] ^= 1;
        await File.WriteAllBytesAsync(FeedsFile, bytes);
        node = new FeedNode(FeedsFile, chain);
        await node.CatchUp();

        if (from < 0)
            Assert.Equal(ErrorReason.FeedBehind, (await Assert.ThrowsAsync<CallRefusedException>(() => node.Read(Bob, Public))).Reason);
        await node.CatchUp();

        Assert.Equal("kept", (await node.Read(Bob, Public)).Single().Document?.Text);
        Assert.Empty(DataDamage.In(Path.GetDirectoryName(FeedsFile)!));
    }

    [Fact]
    public void A_read_that_takes_too_long_is_refused()
    {
        using var database = new FeedDatabase(folder.PathOf("slow.db"), default, new RacingClock());
        var many = Enumerable.Range(0, 20_000).Select(i => Vivim.Protocol.Keys.Did.OfRegistration(BitConverter.GetBytes(i))).ToList();

        var refused = Assert.Throws<CallRefusedException>(() => database.Read(feeds => new FeedReader(feeds, new(many, [], [], []))));

        Assert.Equal(ErrorReason.FeedTooCostly, refused.Reason);
        Assert.Null(database.Read(feeds => feeds.PositionOf("any")));
    }

    [Fact]
    public void A_person_has_a_bounded_number_of_preferences()
    {
        using var database = new ContentDatabase(folder.PathOf("content.db"));
        var table = new PreferenceTable(database);
        for (var i = 0; i < PreferenceTable.MaxCount; i++) table.Change("ann", PreferenceKind.Label, $"{i}", _ => "show");

        var refusal = Assert.Throws<CallRefusedException>(() => table.Change("ann", PreferenceKind.Label, "more", _ => "show"));
        Assert.Equal(ErrorReason.PreferencesLimited, SeenRefusal.ReasonOf(refusal));
        table.Change("ann", PreferenceKind.Label, "0", _ => "warn");
        table.Change("bob", PreferenceKind.Label, "more", _ => "show");
    }

    [Fact]
    public void The_latest_change_of_a_preference_wins_even_if_the_clock_goes_back()
    {
        using var database = new ContentDatabase(folder.PathOf("content.db"));
        var table = new PreferenceTable(database);
        table.Set("ann", new() { Kind = PreferenceKind.Block, Name = "bob", Value = "on" }, nowMs: 900);
        var block = Assert.Single(table.ListChanges("ann"));
        table.Set("ann", new() { Kind = PreferenceKind.Block, Name = "bob" }, nowMs: 500);

        table.Set("ann", block, nowMs: 1_000);

        Assert.Empty(table.List("ann"));
        Assert.Equal(901, Assert.Single(table.ListChanges("ann")).ChangedMs);
    }

    /// <summary>A minute passes at each look.</summary>
    private sealed class RacingClock : TimeProvider
    {
        private long now;

        public override long GetTimestamp() => now += 60 * TimestampFrequency;
    }
}
