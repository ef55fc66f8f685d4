using System.Text.Json.Nodes;

namespace Vivim.Tests.Releases;

public sealed class JsonCompatibilityTests
{
    [Theory]
    [InlineData("""{"height":9,"posts":[{"height":2,"new":1}]}""", "")]
    [InlineData("""{"height":"3","posts":[{"height":2}]}""", "$.height was 3, is \"3\"")]
    [InlineData("""{"height":3,"posts":[{"height":1}]}""", "$.posts[0].height was 2, is 1")]
    [InlineData("""{"height":3,"posts":[]}""", """$.posts was [{"height":2}], is []""")]
    [InlineData("""{"height":3}""", "$.posts is gone")]
    public void Only_new_fields_and_the_passing_of_time_are_compatible(string current, string breaks)
    {
        var released = JsonNode.Parse("""{"height":3,"posts":[{"height":2}]}""");

        Assert.Equal(breaks, string.Concat(JsonCompatibility.FindBreaks(released, JsonNode.Parse(current))));
    }
}
