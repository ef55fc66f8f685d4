using Vivim.Actors.Settings;

namespace Vivim.Tests.Gateway.Clustering;

public sealed class DatabaseHostsTests
{
    [Theory]
    [InlineData("db", "db:5432")]
    [InlineData("db:6000", "db:6000")]
    [InlineData("db1, db2:5433 ,db1,", "db1:5432,db2:5433")]
    [InlineData("::1, [::2], [::3]:7", "[::1]:5432,[::2]:5432,[::3]:7")]
    [InlineData("/run/postgresql", "/run/postgresql:5432")]
    public void Each_host_gets_its_port(string text, string hosts) => Assert.Equal($"{hosts}/vivim", $"{Read(text)}");

    [Theory]
    [InlineData("db1 db2")]
    [InlineData("db1:x")]
    [InlineData("db1:70000")]
    [InlineData("postgres://db:5432")]
    [InlineData(",")]
    [InlineData("/run/postgresql, db2")]
    public void A_malformed_list_is_refused_by_name(string text) =>
        Assert.Matches("database.host.*separated by commas", Assert.Throws<SettingsException>(() => Read(text)).Message);

    private static DatabaseSettings Read(string hosts) =>
        TestSettings.Of(("network", "n"), ("database.provider", "postgresql"), ("database.host", hosts)).Database;
}
