using Microsoft.Data.Sqlite;
using Npgsql;
using Vivim.Cli.Load;
using Vivim.Client;
using Vivim.Faults.Postgres;
using Vivim.Protocol.Content;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>Signed posts of the people of a loaded graph, in turn, with their documents. Every hundredth post is Japanese.</summary>
internal sealed class PostLoad
{
    public const string Japanese = "東京";

    private readonly GraphPeople people;
    private readonly string chainId;
    private readonly ulong[] nonces;

    public PostLoad(FollowGraph graph, GraphPeople people, string chainId, int count)
    {
        (this.people, this.chainId) = (people, chainId);
        nonces = [.. graph.Follows.Select(follows => (ulong)follows.Count)];
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            // Zipf's law, roughly: 20 words of a vocabulary of 50,000.
            var words = Enumerable.Range(0, 20).Select(_ => $"w{(int)Math.Pow(50_000, random.NextDouble())}");
            var text = string.Join(' ', i % 100 == 0 ? words.Append($"私は{Japanese}に住む") : words);
            var author = i % people.Count;
            var document = new Draft(text).ToDocument(people.DidOf(author), nonces[author]).ToBytes();
            var cid = Cid.Of(CidCodec.Raw, document);
            Documents[cid] = document;
            Posts.Add(Sign(author, new() { Post = new() { Files = new() { Document = $"{cid}" } } }));
        }
    }

    public List<TransactionEnvelope> Posts { get; } = [];

    public Dictionary<Cid, byte[]> Documents { get; } = [];

    /// <summary>Signs a person's next transaction.</summary>
    public TransactionEnvelope Sign(int person, V1.TransactionBody body)
    {
        using var key = people.KeyOf(person);
        (body.ChainId, body.Sender, body.Nonce, body.ExpiryHeight) = (chainId, $"{people.DidOf(person)}", nonces[person]++, 5_000);
        return TransactionEnvelope.Sign(body, key);
    }

    /// <summary>
    /// Writes the documents into a node's content.db, as uploads would. So many uploads would take far longer than the rest.
    /// </summary>
    public void Store(string database)
    {
        using var connection = SqliteDatabase.OpenWriter(database);
        using var transaction = connection.BeginTransaction();
        using var insert = new SqliteCommand(
            "INSERT INTO file (cid, size, media_type, is_damaged, is_inline, leaves, checksums, bytes) "
            + "VALUES ($cid, length($bytes), 'application/octet-stream', 0, 1, $leaf, $sum, $bytes); "
            + "INSERT INTO block (cid, file) VALUES ($cid, $cid)",
            connection,
            transaction);
        foreach (var (cid, bytes) in Documents.OrderBy(document => $"{document.Key}", StringComparer.Ordinal))
        {
            insert.Parameters.Clear();
            insert.Parameters.AddRange(
                [new("$cid", $"{cid}"), new("$bytes", bytes), new("$leaf", cid.Digest.ToArray()),
                    new("$sum", BitConverter.GetBytes(Part.Checksum(bytes)))]);
            insert.ExecuteNonQuery();
        }

        transaction.Commit();
    }

    /// <summary>Writes the documents' pins into the content.db of a node that has no cluster.</summary>
    public void Pin(string database)
    {
        using var connection = SqliteDatabase.OpenWriter(database);
        using var transaction = connection.BeginTransaction();
        using var insert = new SqliteCommand(
            "INSERT INTO claim (owner, name, size, reason, expires_at_ms) VALUES ($owner, $cid, $size, $reason, NULL)",
            connection,
            transaction);
        foreach (var (cid, bytes) in Documents)
        {
            insert.Parameters.Clear();
            insert.Parameters.AddWithValue("$owner", $"{Document.FromBytes(bytes).Author}");
            insert.Parameters.AddWithValue("$cid", $"{cid}");
            insert.Parameters.AddWithValue("$size", bytes.Length);
            insert.Parameters.AddWithValue("$reason", PostFiles.PinReason);
            insert.ExecuteNonQuery();
        }

        transaction.Commit();
    }

    /// <summary>Submits the posts as fast as they are committed, and waits for the last.</summary>
    public async Task Commit(VivimClient client, TimeSpan limit, CancellationToken cancellation)
    {
        await using var watch = new CommitWatch(client, (await client.GetStatusAsync(cancellation)).Height + 1);
        var sent = 0;
        foreach (var chunk in Posts.Chunk(5_000))
        {
            await watch.WaitFor(sent - 6_000, limit);
            await ChainBenchmark.Submit(client, chunk.ToAsyncEnumerable(), cancellation);
            sent += chunk.Length;
        }

        await watch.WaitFor(sent, limit);
    }

    /// <summary>Writes the documents' pins into the cluster's database.</summary>
    public void Pin(PostgresServer server, string host)
    {
        using var connection = new NpgsqlConnection(
            $"Host={host};Port={server.Port};Database={PostgresServer.Database};Username={PostgresServer.User};"
            + $"Password={File.ReadAllText(server.PasswordFile).Trim()};Command Timeout=600");
        connection.Open();
        using var rows = connection.BeginBinaryImport("COPY claim (owner, name, size, reason) FROM STDIN (FORMAT BINARY)");
        foreach (var (cid, bytes) in Documents)
            rows.WriteRow($"{Document.FromBytes(bytes).Author}", $"{cid}", (long)bytes.Length, PostFiles.PinReason);
        rows.Complete();
    }
}
