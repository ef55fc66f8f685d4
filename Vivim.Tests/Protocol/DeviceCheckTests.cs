using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Protocol;

public sealed class DeviceCheckTests
{
    /// <summary>The web app's linking.test.ts has the same inputs.</summary>
    [Fact]
    public void The_check_is_the_specified_hash_of_the_account_and_the_key()
    {
        var person = Did.Parse("did:vivim:baeaqcaibaeaqcaibaeaqcaibaeaqcaibaeaqcaibaeaqcaibaeaq");
        var key = new PublicKey([.. Enumerable.Repeat((byte)2, PublicKey.Size)]);

        Assert.Equal("56932 78899 59884 45915 20695", DeviceCheck.Derive(person, key));
    }
}
