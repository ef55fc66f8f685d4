using System.Security.Cryptography;
using System.Text;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Messaging;

[SystemTest(SystemPart.WebRtc)]
public sealed class IceServerTests
{
    [Fact]
    public async Task Only_a_person_gets_a_credential_which_expires_and_does_not_name_them()
    {
        using var folder = new TemporaryFolder();
        (string, string)[] settings =
        [
            .. MessageNode.Settings,
            ("ice.servers", "STUN:example.org, turn://example.org:443?transport=tcp, turns:[2001:db8::1]"),
            ("ice.secret-file", PrivateFile.Write(folder.PathOf("secret"), "hidden\n")),
            ("ice.credential-lifetime", "1h"),
        ];
        await using var gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [], settings);
        using var client = VivimClient.Connect(gateway.Grpc);
        using var ann = await TestDevice.Register(client, folder);
        using var bob = await TestDevice.Register(client, folder);
        using var nobody = SigningKey.Generate();

        var response = await ann.Node.GetIceServersAsync();

        Assert.Equal(["stun:example.org:3478"], response.Servers[0].Urls);
        Assert.Equal("", response.Servers[0].Credential);
        var turn = response.Servers[1];
        Assert.Equal(["turn:example.org:443?transport=tcp", "turns:[2001:db8::1]:5349"], turn.Urls);
        Assert.Matches($"^{response.ExpiresMs / 1_000}:[0-9a-f]{{16}}$", turn.Username);
        var left = DateTimeOffset.FromUnixTimeMilliseconds(response.ExpiresMs) - DateTimeOffset.UtcNow;
        Assert.InRange(left.TotalMinutes, 55, 60);
        var mac = CryptographicOperations.HmacData(
            HashAlgorithmName.SHA1, "hidden"u8, Encoding.UTF8.GetBytes(turn.Username));
        Assert.Equal(Convert.ToBase64String(mac), turn.Credential);
        Assert.DoesNotContain(turn.Username.Split(':')[1], (await bob.Node.GetIceServersAsync()).Servers[1].Username);
        await Assert.ThrowsAnyAsync<VivimException>(() => client.Messaging(nobody).GetIceServersAsync());
    }
}
