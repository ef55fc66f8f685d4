using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Npgsql;
using Vivim.Actors.Settings;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>While the database restarts, any program on its machine can listen in its place.</summary>
[SoakTest(SoakPart.Clusters)]
public sealed class DatabasePasswordTests
{
    private const string Password = "a secret of the cluster";

    [Fact]
    public async Task Whoever_listens_in_the_place_of_the_database_does_not_get_its_password()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var settings = new DatabaseSettings.PostgreSql("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port, "vivim", "vivim", Password);
        var heard = AskForPasswordAsync(listener);

        await using var connection =
            new NpgsqlConnection(new NpgsqlConnectionStringBuilder(settings.ConnectionString) { Pooling = false }.ConnectionString);
        await Assert.ThrowsAsync<NpgsqlException>(() => connection.OpenAsync());
        Assert.DoesNotContain(Password, await heard, StringComparison.Ordinal);
    }

    /// <summary>Asks a client for its password in clear text, as a server of PostgreSQL may.</summary>
    /// <returns>All that the client says after that.</returns>
    private static async Task<string> AskForPasswordAsync(TcpListener listener)
    {
        using var client = await listener.AcceptTcpClientAsync();
        await using var stream = client.GetStream();
        var message = await ReadAsync(stream);
        const int encryption = 80_877_103;
        if (BinaryPrimitives.ReadInt32BigEndian(message) == encryption)
        {
            await stream.WriteAsync("N"u8.ToArray());
            await ReadAsync(stream);
        }

        await stream.WriteAsync((byte[])[(byte)'R', 0, 0, 0, 8, 0, 0, 0, 3]);
        using var reader = new StreamReader(stream, Encoding.Latin1);
        return await reader.ReadToEndAsync();
    }

    private static async Task<byte[]> ReadAsync(NetworkStream stream)
    {
        var length = new byte[4];
        await stream.ReadExactlyAsync(length);
        var message = new byte[BinaryPrimitives.ReadInt32BigEndian(length) - length.Length];
        await stream.ReadExactlyAsync(message);
        return message;
    }
}
