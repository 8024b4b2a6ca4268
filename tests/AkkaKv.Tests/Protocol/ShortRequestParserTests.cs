using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

public sealed class ShortRequestParserTests
{
    [Fact]
    public void The_fast_path_agrees_with_the_general_parser_for_every_changed_byte_and_every_truncation()
    {
        byte[] input = Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n$10\r\n0123456789\r\n$101\r\n{new string('x', 101)}\r\n*2\r\n$4\r\nECHO\r\n$0\r\n\r\n");
        for (int at = 0; at < input.Length; at++)
        {
            AssertAgreement(input[..(at + 1)]);
            foreach (byte other in "/019:-*$\r\n"u8)
            {
                AssertAgreement([.. input[..at], other, .. input[(at + 1)..]]);
            }
        }
    }

    /// <summary>Asserts that the parser's fast and general paths agree. A low length limit turns the fast path off.</summary>
    private static void AssertAgreement(byte[] input) => Assert.Equal(Describe([.. input], multibulkMax: 998), Describe(input, multibulkMax: 999));

    private static string Describe(byte[] input, int multibulkMax)
    {
        var parser = new RequestParser { MultibulkMax = multibulkMax };
        var batch = new RequestBatch();
        var text = new StringBuilder($"{parser.Parse(input, 0, input.Length, batch, out int consumed)} {consumed} {parser.BytesNeeded} {parser.ErrorMessage}");
        for (int i = 0; i < batch.Count; i++)
        {
            RequestArguments request = batch[i];
            text.Append(Encoding.Latin1.GetString(request.Raw))
                .AppendJoin('|', Enumerable.Range(0, request.Count).Select(index => Encoding.Latin1.GetString(request[index])));
        }

        return text.ToString();
    }
}
