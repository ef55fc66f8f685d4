using System.Net;
using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>A person with an open app: an address, a connection, and the streams of events and of the mailbox.</summary>
internal sealed class CommunityMember : IDisposable
{
    private const uint PageSize = 20;

    private readonly Author author;
    private readonly VivimClient client;
    private readonly FeedClient feeds;
    private readonly Person person;
    private readonly List<Task> streams = [];

    /// <param name="number">Gives it its address.</param>
    public CommunityMember(Uri node, int number, Author author, Func<VivimClient, IMemberMailbox> createMailbox)
    {
        this.author = author;
        client = VivimClient.Connect(node, source: new IPAddress([127, 1, (byte)(number / 250), (byte)(1 + (number % 250))]));
        feeds = client.Feeds(author.Key);
        person = client.As(author.Key);
        Mailbox = createMailbox(client);
    }

    public IMemberMailbox Mailbox { get; }

    public int EndedStreams => streams.Count(stream => stream.IsCompleted);

    /// <summary>Begins the conversation, and opens the streams until the token is cancelled.</summary>
    public async Task Open(ulong height, CancellationToken closing)
    {
        await Mailbox.BeginConversation();
        var events = client.EventsAsync(new EventCursor(height + 1, 0), subjects: [author.Person], watch: true, cancellationToken: closing);
        streams.Add(events.CountAsync(closing).AsTask());
        streams.Add(Mailbox.Watch(closing));
    }

    /// <summary>Reads the first page of a feed.</summary>
    public Task<ListPostsResponse> Read(FeedKind feed) => feeds.ListAsync(feed, pageSize: PageSize);

    /// <summary>Reacts, and waits for the receipt.</summary>
    public Task React(Hash256 post, string emoji) => person.ReactAsync(post, emoji);

    /// <summary>Posts, and waits for the receipt.</summary>
    public Task Post(string text) => person.PostAsync(new Draft(text));

    /// <summary>Uploads and pins a file of random bytes.</summary>
    public async Task<Cid> Upload(int bytes)
    {
        using var file = new MemoryStream(RandomNumberGenerator.GetBytes(bytes));
        return (await client.Content(author.Key).PutAsync(file)).File.Cid;
    }

    public Task Unpin(Cid file) => client.Content(author.Key).UnpinAsync(file);

    public void Dispose()
    {
        Mailbox.Dispose();
        client.Dispose();
    }
}
