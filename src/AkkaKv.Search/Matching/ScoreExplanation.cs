using System.Buffers;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Matching;

/// <summary>A line of EXPLAINSCORE, with the lines that explain its parts. A character is one byte.</summary>
internal sealed record ScoreExplanation(string Text, params ScoreExplanation[] Parts)
{
    /// <summary>Writes a packed explanation as a reply: a line without parts as a string, any other as an array of the line and its parts.</summary>
    public static void Unpack(PartialResultReader packed, ReplyWriter reply)
    {
        for (long left = 1; left > 0; left--)
        {
            ReadOnlySpan<byte> text = packed.ReadBytes().Span;
            int parts = packed.ReadCount();
            reply.Literal(parts > 0 ? "*2\r\n"u8 : []);
            reply.Bulk(text);
            if (parts > 0)
            {
                reply.Array(parts);
                left += parts;
            }
        }
    }

    public void Pack(IBufferWriter<byte> packed)
    {
        packed.WriteBytes(Encoding.Latin1.GetBytes(Text));
        packed.WriteCount(Parts.Length);
        Array.ForEach(Parts, part => part.Pack(packed));
    }
}
